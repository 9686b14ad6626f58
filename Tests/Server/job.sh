# Sourced: the main job of a daemon that runs, with the command line in PATH.

# machines_work: under emulation, unless the kernel has KVM.
machines_work() {
  check "a machine boots, and its port answers" '
    aether machine run -d --name dev -m 256Mi -p 8080:80 -- httpd -f -h /etc
    eventually 300 "curl -s 127.0.0.1:8080/hostname | grep -x dev"'
  check "it hibernates, wakes and is cloned" '
    aether machine exec dev -- sh -c "echo kept >/tmp/file"
    aether machine hibernate dev
    aether machine wake dev
    aether machine snapshot dev base
    aether machine run --rm --from base -- cat /tmp/file | grep -x kept'
  check "a cell runs on a kernel of its own" 'aether run --rm --isolation machine -- uname -r | grep cloud'
  check "an agent runs in a machine" '
    aether agent create scout -m 256Mi | grep "runs in a machine"
    aether agent chat scout -m "run uname -r" | grep cloud
    aether agent delete scout'
  check "the machines are deleted" 'aether delete machines --all && aether delete snapshot base'
}

console_works() {
  check "the console and its studio are served" '
    curl -fsSk --compressed https://127.0.0.1:7443/console/ | grep /console/assets/main-
    eventually 1800 "curl -fsk --compressed -o /tmp/engine https://127.0.0.1:7443/console/toolchain.wasm"
    head -c 4 /tmp/engine | grep -qa asm'
}
