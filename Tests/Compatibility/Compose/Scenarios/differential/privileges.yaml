# What a program may do, and its limits. The format is described in ../compose_differential.py.
usual-rights:
  inside: |
    can chown 7:7 /etc/group; can cat /seed/file; can su app -c true; can chroot / true; can ping -c1 127.0.0.1
    can hostname other; can mount -t tmpfs none /tmp; can ip link set lo mtu 1400; can renice -n -1 $$; status Seccomp
usual-capabilities:
  inside: status 'Cap...'
  difference: User namespace
  aether: "CapInh: 0000000000000000; CapPrm: 00000000800425fb; CapEff: 00000000800425fb; CapBnd: 00000000800425fb; CapAmb: 0000000000000000"
device-nodes:
  inside: can mknod /tmp/zero c 1 5; can mkfifo /tmp/pipe
  difference: User namespace
  aether: "no; yes"
user-namespace:
  inside: can grep -qE '^ *0 +0 ' /proc/self/uid_map
  difference: User namespace
  aether: "no"
rights-of-a-user:
  service: {user: app}
  inside: status 'Cap(Inh|Prm|Eff|Amb)'; can touch /x; can httpd -p 80
chosen-capabilities:
  service: {cap_drop: [ALL], cap_add: [CHOWN, NET_ADMIN]}
  inside: status 'Cap...'; can ip link set lo mtu 1400; can cat /seed/file
dropped-capability:
  service: {cap_drop: [CHOWN]}
  inside: can chown 7 /tmp; can su app -c true
capability-of-a-user:
  service: {user: app, cap_add: [NET_ADMIN]}
  inside: status CapEff; can ip link set lo mtu 1400
  docker: "CapEff: 0000000000000000; no"
  source: Podman makes them ambient. Docker does not; see SetCapabilities in moby's oci/oci.go.
  difference: cap_add with user
  aether: "CapEff: 0000000000001000; yes"
capability-of-the-host:
  service: {cap_add: [SYS_NICE]}
  inside: can renice -n -1 $$
  difference: Capabilities over the host
  aether: "no"
mount-capability:
  service: {cap_add: [SYS_ADMIN], userns_mode: host, security_opt: [apparmor=unconfined]}
  inside: can mount -t tmpfs none /tmp
  difference: System calls
  aether: "no"
unconfined:
  service: {cap_add: [SYS_ADMIN], security_opt: [seccomp=unconfined, apparmor=unconfined]}
  inside: status Seccomp; can mount -t tmpfs none /tmp
  difference: mount
  aether: "Seccomp: 0; no"
unconfined-root-of-the-host:
  service: {cap_add: [SYS_ADMIN], userns_mode: host, security_opt: [seccomp=unconfined, apparmor=unconfined]}
  inside: can mount -t tmpfs none /tmp
sudo:
  service: {user: app}
  inside: status NoNewPrivs; /opt/sudo --reuid 0 --regid 0 --clear-groups id; /opt/capable --reuid 7 id -u
sudo-with-users-of-the-host:
  service: {user: app, userns_mode: host}
  inside: can /opt/sudo --reuid 0 true
  difference: sudo
  aether: "no"
no-new-privileges:
  service: {user: app, security_opt: ["no-new-privileges:true"]}
  inside: status NoNewPrivs; can /opt/sudo --reuid 0 true
privileged:
  service: {privileged: true}
  inside: status Seccomp; can mount -t tmpfs none /tmp; can mknod /tmp/zero c 1 5; can head -c1 /tmp/zero; options /sys; can test -c /dev/kmsg
device:
  before: mknod stick c 1 5; chmod 660 stick
  service: {devices: ["${PWD}/stick:/dev/ttyUSB0"]}
  inside: stat -c '%F %t:%T %a %u' /dev/ttyUSB0; can head -c1 /dev/ttyUSB0; can sh -c 'echo >/dev/ttyUSB0'
folder-of-devices:
  before: mkdir dri; mknod dri/renderD128 c 1 5; chmod 660 dri/renderD128; chgrp 44 dri/renderD128
  service: {devices: ["${PWD}/dri:/dev/dri"], user: app, group_add: ["44"]}
  inside: ls /dev/dri; can head -c1 /dev/dri/renderD128
ulimits:
  service: {ulimits: {nofile: {soft: 100, hard: 200}, nproc: 300, core: 0}}
  inside: ulimit -Sn; ulimit -Hn; ulimit -u; ulimit -Hc
cgroup-limits:
  service: {mem_limit: 64m, cpus: 0.5, pids_limit: 50}
  inside: |
    cd /sys/fs/cgroup
    cat memory.max memory/memory.limit_in_bytes pids.max pids/pids.max 2>/dev/null
    cat cpu.max cpu/cpu.cfs_quota_us cpu/cpu.cfs_period_us 2>/dev/null | xargs
memory-limit:
  service: {deploy: {resources: {limits: {memory: 16m}}}, memswap_limit: 16m}
  inside: can dd if=/dev/zero of=/dev/null bs=4M count=1; (can dd if=/dev/zero of=/dev/null bs=64M count=1) 2>/dev/null
process-limit:
  service: {pids_limit: 10}
  inside: can sh -c 'for _ in 1 2 3; do sleep 1 & done; wait'; can sh -c 'for _ in $(seq 12); do sleep 1000 & done'; kill -9 -1
cpuset:
  service: {cpuset: "0"}
  inside: status Cpus_allowed_list
oom-score:
  service: {oom_score_adj: 500}
  inside: cat /proc/self/oom_score_adj
  difference: oom_score_adj
  aether: "0"
sysctls:
  service: {sysctls: {net.core.somaxconn: 777, kernel.msgmax: 9000}}
  inside: sysctl -n net.core.somaxconn kernel.msgmax; options /proc/sys
host-processes:
  service: {pid: host}
  inside: can test $$ = 1; awk 'NR == 1 {print $2}' /proc/self/uid_map
