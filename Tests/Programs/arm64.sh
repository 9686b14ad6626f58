#!/bin/bash
# The first process of scripts/testing/arm64-machine: the quick start, an automaton, an app, and the machine as its own device.
export PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root
examples=/usr/share/doc/aether/examples

finish() {
  echo "arm64: $1"
  busybox poweroff -f
}

# shows TEXT COMMAND...: waits until the command prints the text.
shows() {
  for _ in {1..40}; do
    "${@:2}" >/tmp/output 2>&1 && grep -q "$1" /tmp/output && echo "ok    ${*:2}" && return
    sleep 2
  done
  cat /tmp/output /tmp/log
  finish "${*:2} does not show $1"
}

mkdir -p /dev /proc /sys /run /tmp /root
for system in devtmpfs:/dev proc:/proc sysfs:/sys cgroup2:/sys/fs/cgroup tmpfs:/run devpts:/dev/pts; do
  mkdir -p "${system#*:}"
  busybox mount -t "${system%:*}" none "${system#*:}"
done
ln -s /proc/self/fd /dev/fd
ln -s /bin/busybox /sbin/modprobe
ip link set lo up

echo '{apps: {allowUnsigned: true}, devices: {udp: "127.0.0.1:4000"}}' >/tmp/aetherd.yaml
aetherd run -c /tmp/aetherd.yaml >/tmp/log 2>&1 &
shows hello aether apply -f $examples/hello.yaml
shows "hello from hello" curl -s http://127.0.0.1:8088/
shows "hello from hello" aether logs hello/worker
shows aarch64 aether exec hello -- uname -m

echo '{kind: App, metadata: {name: counter}, spec: {source: {file: /test/counter.wasm}, capabilities: [app.info, ipc, settings]}}' >/tmp/app.yaml
shows counter aether apply -f /tmp/app.yaml
shows '[0-9]' aether app send counter add 5

aether device enrol --state /root/device --server udp://127.0.0.1:4000 --token "$(aether device token --name pi)" >>/tmp/log 2>&1 &
shows Online aether get device pi
for name in here there; do
  cat >/tmp/automaton.yaml <<END
kind: Automaton
metadata: {name: $name}
spec:
  $([ $name = here ] || echo 'device: {name: pi}')
  source:
    automata:
      states: {first: {}, second: {on_enter: answer = 6 * 7}}
      transitions: {go: {from: first, to: second, type: timed, after: 1s}}
    variables: {answer: {type: int, direction: output}}
END
  shows $name aether apply -f /tmp/automaton.yaml
  shows "answer: 42" aether automaton state $name
done
finish "all passed"
