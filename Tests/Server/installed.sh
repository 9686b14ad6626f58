#!/bin/bash
# The package and the archive of a release in the root of scripts/testing/bare-root, which has no systemd.
cd /test || exit 1
. ./check.sh
. ./job.sh
PATH=/usr/local/bin:/usr/sbin:/usr/bin

# daemon_works PREFIX
daemon_works() {
  aetherd run --on-exit stop >/tmp/log 2>&1 &
  daemon=$!
  check "the daemon starts, and hello answers" "
    eventually 60 'aether get cells' || cat /tmp/log
    aether apply -f $1/share/doc/aether/examples/hello.yaml --wait
    eventually 60 'curl -s http://127.0.0.1:8088/ | grep \"hello from hello\"'"
  console_works
  machines_work
  check "aether doctor finds no fault" 'aether doctor'
  kill "$daemon"
  wait "$daemon"
}

check "apt installs the package with what it recommends" '
  apt-get -qq update
  apt-get install -qy curl procps ./aether_*.deb'
check "no kernel has come with it" 'fails ls /boot/vmlinuz-*'
check "nothing in it needs more than the glibc 2.35 and libstdc++ 12 of Ubuntu 22.04" '
  mapfile -t files < <(dpkg -L aether | grep -E "^/usr/(bin|lib/aether)/.*(aether[^/]*|\.so)$" | grep -v aether-agent)
  [ "${#files[@]}" = 5 ]
  ldd /usr/lib/aether/aether-agent 2>&1 | grep -E "not a dynamic|statically"
  newest() { { grep -ahoP "\x00\K$1_[0-9.]+(?=\x00)" "${files[@]}"; echo "$1_$2"; } | sort -V | tail -n 1; }
  [ "$(newest GLIBC 2.35 | tee /dev/stderr)" = GLIBC_2.35 ]
  [ "$(newest GLIBCXX 3.4.30 | tee /dev/stderr)" = GLIBCXX_3.4.30 ]
  dpkg -s aether | grep "^Depends:.* libc6 (>= 2.3[0-5])"
  fails grep -l GLIBC_ABI_DT_RELR "${files[@]}"'
daemon_works /usr

# As an ordinary user with a strict umask would unpack it.
(umask 077 && tar -xzf aether-*.tar.gz --no-same-permissions)
check "the archive is refused beside the package" '
  fails ./aether-*/install.sh 2>/tmp/refusal
  grep "the package aether is installed" /tmp/refusal'
check "without the package and the libraries that the archive brings, it installs" '
  apt-get purge -qy aether "libwslay*" "libmosquitto*" "libyaml-0*"
  PATH=/usr/bin ./aether-*/install.sh
  runuser -u nobody -- /usr/local/bin/aether --version
  getent group aether'
hash -r
# An initrd of this size reaches the very end of the guest's memory, where some firmware has its tables.
truncate --size %4096 /usr/local/lib/aether/guest/initrd
truncate --size +4092 /usr/local/lib/aether/guest/initrd
echo padded >/usr/local/lib/aether/guest/id
daemon_works /usr/local
check "it installs over itself, and is removed" '
  ./aether-*/install.sh
  ./aether-*/install.sh --uninstall
  [ -z "$(find /usr/local -name "*aether*")" ]
  ls /var/lib/aether/store'
exit "$failed"
