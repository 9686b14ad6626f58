# Starting, stopping and restarting. The format is described in ../compose_differential.py.
exit-status:
  inside: echo >/lab/$S.done; echo ran; exit 7
  after: await eval 'state $S | grep exited'
stop:
  inside: trap 'echo TERM >>/lab/$S.log; exit 3' TERM
  after: compose stop $S; state $S
stop-signal:
  service: {stop_signal: SIGHUP}
  inside: trap 'echo HUP >>/lab/$S.log; exit' HUP
  after: compose stop $S
stop-signal-of-image:
  service: {image: app}
  inside: trap 'echo USR1 >>/lab/$S.log; exit' USR1
  after: compose stop $S
stop-without-handler:
  service: {command: sleep 1000, stop_grace_period: 1s}
  after: compose stop $S; state $S
  difference: Stopping
  aether: exited 143
stop-with-init:
  service: {command: sleep 1000, init: true}
  after: compose stop $S; state $S
signal-reaches-one-process:
  inside: |
    sh -c 'trap "echo child" TERM; touch /ready; sleep 1000 & wait' & await test -e /ready
    trap 'sleep 1; echo parent >>/lab/$S.log; exit' TERM
  after: compose stop $S
stop-behind-a-shell:
  service: {stop_grace_period: 10s}
  inside: sh -c 'trap "echo child; exit" TERM; echo ready; echo >/lab/'$S'.done; sleep 1000 & wait'
  after: compose stop $S
  difference: Stopping
  aether: "ready; child"
kill:
  inside: trap 'echo USR2 >>/lab/$S.log' USR2
  after: compose kill -s USR2 $S; await lines 1; compose kill $S; await eval 'state $S | grep exited'
kill-process-one:
  inside: trap 'echo HUP >>/lab/$S.log' HUP; can kill -HUP 1
restart-always:
  service: {restart: always}
  inside: echo >>/runs; [ $(wc -l </runs) = 3 ] || exit 0; echo third run
restart-on-failure:
  service: {restart: "on-failure:2"}
  inside: echo ran; [ $(wc -l </lab/$S.log) != 3 ] || echo >/lab/$S.done; exit 1
  after: await eval 'state $S | grep exited'
no-restart-on-success:
  service: {deploy: {restart_policy: {condition: on-failure}}}
  inside: echo ran; echo >/lab/$S.done; exit 0
  after: await eval 'state $S | grep exited'
children-end-with-it:
  service: {restart: on-failure}
  inside: if [ -e /ran ]; then can pidof httpd; else touch /ran; httpd; exit 1; fi
restart-mounts-again:
  before: echo old >settings
  service: {volumes: ["./settings:/settings"], tmpfs: [/scratch]}
  inside: trap exit TERM; echo $(cat /settings) $(ls /kept /scratch/pid 2>/dev/null); touch /kept /scratch/pid
  after: sed -i s/old/new/ settings; compose restart $S; await lines 2
shared-memory-after-restart:
  inside: trap exit TERM; can test -e /dev/shm/x; touch /dev/shm/x
  # Docker's restart is a stop and a start, with a new tmpfs (moby's oci/defaults.go). Podman's keeps /dev/shm or not,
  # depending on whether the cleanup of the old process gets the container's lock first.
  after: if [ $ENGINE = podman ]; then compose stop $S; compose start $S; else compose restart $S; fi; await lines 2
  difference: /dev/shm
  aether: "no; yes"
stop-and-start:
  inside: trap exit TERM; can test -e /kept; touch /kept
  after: compose stop $S; compose start $S; await lines 2
recreate:
  service: {volumes: [/anonymous, "kept:/named"]}
  declare: {volumes: {kept: {}}}
  inside: trap exit TERM; echo found $(ls /layer /anonymous/x /named/x 2>/dev/null); touch /layer /anonymous/x /named/x
  after: compose up -d --force-recreate $S; await lines 2
anonymous-volume-after-rm:
  service: {volumes: [/anonymous]}
  inside: trap exit TERM; can test -e /anonymous/x; touch /anonymous/x
  after: compose rm -fs $S >&2; compose up -d $S; await lines 2
  difference: Anonymous volumes
  aether: "no; yes"
health-check:
  service:
    {user: app, working_dir: /tmp, environment: [A=service], healthcheck: {test: "echo $$(id -u) $$PWD $$A >new; mv new seen", interval: 1s}}
  inside: await cat seen
health-check-of-image:
  service: {image: app}
  inside: await ls /tmp/checked
unhealthy-keeps-running:
  service: {restart: always, healthcheck: {test: "echo >>/checks; false", interval: 1s, retries: 1}}
  inside: echo ran; await eval '[ $(wc -l </checks) -ge 3 ]'
  after: state $S
waits-for-health:
  service: {depends_on: {slow: {condition: service_healthy}}}
  others:
    slow: {command: "sh -c 'sleep 2; touch /lab/healthy; sleep 1000'", healthcheck: {test: test -e /lab/healthy, interval: 1s, retries: 99}}
  inside: can test -e /lab/healthy
waits-for-completion:
  service: {depends_on: {migrate: {condition: service_completed_successfully}}}
  others: {migrate: {command: "sh -c 'sleep 2; touch /lab/migrated'"}}
  inside: can test -e /lab/migrated
stops-before-its-dependency:
  service: {depends_on: [base]}
  others: {base: {command: [sh, -c, "trap 'echo base >>/lab/stops-before-its-dependency.log; exit' TERM; sleep 1000 & wait"]}}
  inside: trap 'sleep 1; echo dependent >>/lab/$S.log; exit' TERM
  after: compose stop base $S
