# What a program starts with. The format is described in ../compose_differential.py.
process-one:
  inside: echo $$ $PPID; set -- /proc/[0-9]*; echo $@
init:
  service: {init: true}
  inside: |
    echo parent $PPID
    orphan=$(sh -c 'true & echo $!'); await test ! -e /proc/$orphan
output-of-process-one:
  service: {command: [sh, -c, "(echo shown >/proc/1/fd/1) >/dev/null; echo also >/dev/stdout"], user: app}
  after: await eval 'state $S | grep exited'; compose logs --no-log-prefix $S
start-state:
  inside: umask; status 'SigBlk|SigPnd'; nice=$(cut -d' ' -f19 /proc/$$/stat); echo nice $nice; cat /proc/self/oom_score_adj
descriptors:
  service: {command: [sh, -c, "ls /proc/self/fd | xargs; cat; tty; echo error >/dev/stderr"]}
  after: await eval 'state $S | grep exited'; compose logs --no-log-prefix $S 2>&1 | sort
open-input:
  service: {stdin_open: true}
  inside: timeout 1 cat 2>/dev/null && echo ended || echo open
terminal:
  service: {tty: true}
  inside: tty; echo $TERM
root:
  inside: id -u; id -G; echo $HOME; pwd
user-by-name:
  service: {user: app}
  inside: id; echo $HOME
user-by-number:
  service: {user: "1000"}
  inside: id
user-and-group:
  service: {user: "app:video"}
  inside: id
unknown-user:
  service: {user: "1234"}
  inside: id -u; id -G; echo $HOME
high-user:
  service: {user: "1000680000:1000680001"}
  inside: id -u; id -g; touch /tmp/own; stat -c %u:%g /tmp/own
high-owner:
  inside: stat -c %u:%g /opt/high; chown 100000:100001 /opt/high; stat -c %u:%g /opt/high
added-groups:
  service: {user: app, group_add: [44, "4000"]}
  inside: id -G | xargs -n1 | sort -n | xargs
usual-environment:
  service: {hostname: here}
  inside: tr '\0' '\n' </proc/$$/environ | sort
  docker: "HOME=/root; HOSTNAME=here; PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
  source: Podman adds TERM and container. Docker does not; see CreateDaemonEnvironment in moby.
environment:
  service:
    environment: {V_EMPTY: "", V_UNSET: null, V_LINES: "a\nb", V_PASSWORD: "p$$q $${r}", V_NUMBER: 1, V_FLAG: true, v.dot: é}
  inside: tr '\0\n' '\n|' </proc/$$/environ | grep -i ^v | sort
environment-files:
  before: |
    printf '%s\n' 'V_A=one # comment' "V_B='\$raw'" 'V_C="${V_A}\ttwo"' V_D=first V_E=file >one.env
    echo V_D=second >two.env; echo FROM=dotenv >.env
  service: {env_file: [one.env, two.env], environment: [V_E=field, "V_F=${FROM}-${NONE:-default}"]}
  inside: env | grep ^V_ | sort
image-settings:
  service: {image: app, environment: [B=service]}
  inside: id; pwd; echo $PATH $A $B $HOME
new-working-directory:
  service: {working_dir: /new/place, user: app}
  inside: pwd; stat -c '%u %a' .
  docker: "/new/place; 0 755"
  source: Podman gives it to the user, Docker to root; see SetupWorkingDirectory in moby's daemon/oci_linux.go.
command-and-entrypoint:
  service: {image: app}
  others:
    own-command: {image: app, command: "one 'two  words' $$HOME"}
    own-entrypoint: {image: app, entrypoint: echo other}
    no-entrypoint: {image: app, entrypoint: [], command: echo alone}
  after: for service in $S own-command own-entrypoint no-entrypoint; do await eval 'compose logs --no-log-prefix $service | grep .'; done
  docker: "entry default; entry one two  words $HOME; other; alone"
  source: Podman 4.3 ignores an empty entrypoint. The Compose Specification says that it overrides the image's.
exec:
  service: {user: app, working_dir: /tmp, environment: [A=service], group_add: ["44"]}
  after: |
    compose exec -T $S sh -c 'id -u; id -G | xargs -n1 | sort -n | xargs; pwd; echo $A $HOME; cat; exit 3' <<<input; echo $?
    compose exec -T -u root -w /etc -e A=flag $S sh -c 'id -u; pwd; echo $A $HOME; chown 7 /tmp && echo changed'
run:
  service: {image: app, environment: [A=service], profiles: [tools]}
  # With --rm, Podman 4.3 loses the exit status.
  after: |
    compose run --rm -T $S argument
    compose run -T -u 0 -w /etc -e B=flag --entrypoint sh $S -c 'id -u; pwd; echo $A $B; cat; exit 3' <<<input; echo $?
run-is-process-one:
  service: {profiles: [tools]}
  after: compose run --rm -T $S sh -c 'echo $$'
