# Files and mounts. The format is described in ../compose_differential.py.
kernel-mounts:
  inside: for at in /proc /sys /dev/pts /dev/shm; do echo $at $(options $at); done; can test -c /proc/keys
usual-devices:
  inside: cd /dev; stat -Lc '%n %a %t:%T' null zero full random urandom tty ptmx; readlink fd; readlink stdin; stat -c %a shm
image-files:
  inside: stat -c '%n %u:%g %a' /tmp /run /seed /opt/sudo; can mv /seed /moved; can ln /etc/group /link
files-of-docker:
  inside: for file in /.dockerenv /etc/mtab /dev/mqueue /dev/console; do can test -e $file; done
  service: {tty: true}
  docker: "yes; yes; yes; yes"
  source: Podman has no /.dockerenv. See daemon/initlayer/setup_unix.go in moby.
read-only:
  service: {read_only: true}
  inside: trap exit TERM; echo $(for at in / /etc /tmp /run /dev/shm; do can touch $at/x; done; can test -f /.dockerenv)
  after: compose restart $S; await lines 2
  docker: "no no no no yes yes; no no no no yes yes"
  source: Podman adds a tmpfs for each. Docker has only the mounts in moby's oci/defaults.go.
shared-memory:
  inside: df -k /dev/shm | awk 'END {print $2}'
  docker: "65536"
  source: Podman 4.3 gives 64000 KiB. DefaultSHMSize in moby is 64 MiB.
shared-memory-size:
  service: {shm_size: 8m}
  inside: df -k /dev/shm | awk 'END {print $2}'
tmpfs:
  service: {tmpfs: ["/a:size=1m,exec"], volumes: [{type: tmpfs, target: /b, tmpfs: {size: 2m}}]}
  inside: df -k /a /b | awk 'NR > 1 {print $2}'; stat -c '%u %a' /a; options /a
tmpfs-programs:
  service: {tmpfs: [/a]}
  inside: options /a
  docker: "rw nosuid nodev noexec"
  source: Docker adds noexec; see WithMounts in moby's daemon/oci_linux.go.
  difference: tmpfs defaults
  aether: "rw nosuid nodev"
tmpfs-over-a-folder:
  service: {tmpfs: ["/seed:exec"]}
  inside: stat -c %a /seed
  difference: tmpfs defaults
  aether: "1777"
tmpfs-options:
  service: {tmpfs: ["/a:mode=700,noexec"], volumes: [{type: tmpfs, target: /b, tmpfs: {mode: 0750}}], user: app}
  inside: stat -c '%u:%g %a' /a /b; options /a; can touch /a/x
folder:
  before: mkdir data; echo host >data/file; chown 1000:50 data/file; chmod 640 data/file
  service: {volumes: ["./data:/data"]}
  inside: stat -c '%u:%g %a' /data/file; touch /data/root /data/app; chown 1000:1000 /data/app
  after: stat -c %u:%g data/root data/app
read-only-folder:
  before: mkdir -m 700 private; echo private >private/file; chown -R 1000 private
  service: {volumes: ["./private:/data:ro"], user: app}
  inside: cat /data/file; stat -c %u /data; can touch /data/x
missing-folder:
  service: {volumes: ["./made/here:/new/place"]}
  inside: stat -c '%F %u %a' /new /new/place
mounted-file:
  before: echo one >file
  service: {volumes: ["./file:/etc/app.conf"]}
  inside: echo two >>/etc/app.conf; can rm /etc/app.conf
  after: cat file
nested-mounts:
  before: mkdir outer inner; echo inner >inner/file
  service: {volumes: ["./inner:/a/b:ro", "./outer:/a", /a/c]}
  inside: cat /a/b/file; can touch /a/b/x; touch /a/c/x /a/y
  after: find outer | sort
folder-without-idmap:
  before: mkdir ram; mount -t ramfs -o mode=755 none ram; mkdir -m 777 ram/open
  service: {volumes: ["./ram:/data"]}
  inside: can touch /data/open/x; can touch /data/x
  difference: NFS, SMB and FUSE
  aether: "yes; no"
setuid-in-mounts:
  before: mkdir programs; install -m 4755 /usr/bin/setpriv programs/sudo
  service: {volumes: ["./programs:/programs"], user: app}
  inside: can /programs/sudo --reuid 0 true
  difference: Setuid in mounts
  aether: "no"
new-volume:
  service: {volumes: ["empty:/empty"]}
  declare: {volumes: {empty: {}}}
  inside: stat -c '%u:%g %a' /empty; ls -A /empty
volume-from-image:
  service: {volumes: ["seeded:/seed"], user: app}
  declare: {volumes: {seeded: {}}}
  inside: cat /seed/file; stat -c '%u:%g %a' /seed /seed/file; can touch /seed/x
volume-without-copy:
  service: {volumes: [{type: volume, source: bare, target: /seed, volume: {nocopy: true}}]}
  declare: {volumes: {bare: {}}}
  inside: ls /seed | wc -l
  docker: "0"
  source: Podman 4.3 ignores nocopy, which the Compose Specification defines.
shared-volume:
  service: {volumes: ["shared:/in:ro"]}
  others: {writer: {volumes: ["shared:/out"], command: "sh -c 'echo written >/out/new; chown 33 /out/new; mv /out/new /out/file'"}}
  declare: {volumes: {shared: {}}}
  inside: await cat /in/file; stat -c %u /in/file; can touch /in/x
volumes-from:
  service: {volumes_from: [lender]}
  others: {lender: {volumes: [/lent], command: "sh -c 'touch /lent/file; sleep 1000'"}}
  inside: await ls /lent/file
volume-in-folder:
  before: mkdir bound; echo bound >bound/file
  service: {volumes: ["bound:/data"]}
  declare: {volumes: {bound: {driver_opts: {type: none, o: bind, device: "${PWD}/bound"}}}}
  inside: cat /data/file
secret:
  before: printf 'a\0b' >token; chmod 644 token
  service: {secrets: [token, {source: token, target: /etc/token}]}
  declare: {secrets: {token: {file: token}}}
  inside: od -An -c /run/secrets/token /etc/token; can sh -c 'echo >/etc/token'; su app -c 'wc -c </etc/token'
private-secret:
  before: echo key >key; chmod 600 key; chown 1000:1000 key
  service: {secrets: [key]}
  declare: {secrets: {key: {file: key}}}
  inside: stat -Lc '%u:%g %a' /run/secrets/key
  difference: Files of secrets and configs
  aether: "0:0 444"
secret-from-variable:
  before: echo WORD=hunter2 >.env
  service: {secrets: [{source: word, uid: "1000", gid: "50", mode: 0440}]}
  declare: {secrets: {word: {environment: WORD}}}
  inside: stat -Lc '%u:%g %a' /run/secrets/word; cat /run/secrets/word
  docker: "1000:50 440; hunter2"
  source: Podman 4.3 loses the owner that Compose puts into the archive; see pkg/compose/secrets.go there.
config:
  service: {configs: [script, {source: script, target: /bin/hello, mode: 0555}]}
  declare: {configs: {script: {content: "#!/bin/sh\necho hello\n"}}}
  inside: stat -Lc '%u %a' /script; hello
