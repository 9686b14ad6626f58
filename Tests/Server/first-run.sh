#!/bin/bash
# The README's first command in a fresh clone, in the root of scripts/testing/bare-root; then `make install` from that clone.
cd /test || exit 1
. ./check.sh
. ./job.sh
. /etc/os-release
git clone --quiet file:///repository /root/aether && cd /root/aether && git checkout --quiet "$COMMIT" || exit 1
install -d -o nobody /tmp/other

check "without root, the missing packages are named at once" '
  git clone --quiet . /tmp/other/aether
  chown -R nobody /tmp/other
  fails runuser -u nobody -- env HOME=/tmp/other "PATH=$PATH" make -C /tmp/other/aether run >/tmp/refusal 2>&1
  grep "apt-get install .*protobuf-compiler" /tmp/refusal'
if [ "$VERSION_ID" != 12 ]; then
  # As on Ubuntu, apt then knows no mirror of Debian.
  apt-get -qq update && cat scripts/dependencies/packages{,.machines}.apt - <<<virtiofsd |
    xargs apt-get -qq install --no-install-recommends >/dev/null || exit 1
  rm -r /etc/apt/sources.list /var/lib/apt/lists/*
fi

SECONDS=0
# With job control it gets a process group that takes Ctrl-C, as on a terminal.
set -m
make run >/tmp/run 2>&1 &
run=$!
set +m
check "make run starts hello" '
  eventually 3600 "grep -q \"Aether is running\" /tmp/run || ! kill -0 $run"
  tail -n 18 /tmp/run
  grep "Aether is running" /tmp/run
  eventually 60 "curl -s http://127.0.0.1:8088/ | grep \"hello from hello\""'
echo "note  hello answered after $SECONDS s on Debian $VERSION_ID"
[ "$failed" = 0 ] || exit 1
PATH=$PWD/.build/debug:$PATH
check "it has said which step it was at" 'grep "Step 3 of 3" /tmp/run && grep "Compiling" /tmp/run'
check "who asks for the studio meanwhile sees progress" '
  curl -sk https://127.0.0.1:7443/console/toolchain.wasm | grep "building the studio.s engine"'
check "who asks for a machine meanwhile sees progress, and gets it" '
  aether machine run --rm -- uname -r >/tmp/machine 2>&1 || cat /tmp/machine /tmp/run
  grep "building the guest image" /tmp/machine
  grep "cloud-amd64" /tmp/machine'
machines_work
console_works
echo "note  the guest image and the studio were ready after $SECONDS s"
check "aether doctor finds no fault, from any folder" 'cd / && aether doctor'
check "Ctrl-C stops everything" '
  kill -INT -- "-$run"
  eventually 120 "! pgrep -x aetherd"
  eventually 60 "! pgrep aether"'
check "make install works from the clone" '
  make install CONFIGURATION=debug
  /usr/local/bin/aetherd features | grep "^machines *yes"
  make uninstall
  fails ls /usr/local/bin/aetherd'
exit "$failed"
