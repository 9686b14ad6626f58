#!/bin/bash
# Tests the package on a standard Debian server, as root and as a user. scripts/testing/test-server runs it there.
# $0 is in a directory with aether.deb, newer.deb, the image `redis` and the file `scope`.
cd "$(dirname "$0")" || exit 1
export DEBIAN_FRONTEND=noninteractive
examples=/usr/share/doc/aether/examples
. ./check.sh
# The pid of a process on the node. If it does not change, the process was not restarted.
pid() { aether get processes | awk -v name="$1" '$1 == name && $2 == "Running" {print $3}'; }
same() { [ -n "$web" ] && [ "$(pid hello/web)" = "$web" ]; }
groups_are_empty() { [ -z "$(find /sys/fs/cgroup/aether-main -name cgroup.procs -exec cat {} + 2>/dev/null)" ]; }
as() {
  local user=$1
  shift
  if [ "$user" = root ]; then "$@"; else
    runuser -u "$user" -- env -C "/home/$user" "HOME=/home/$user" "XDG_RUNTIME_DIR=/run/user/$(id -u "$user")" "$@"
  fi
}
# The short run, which every change must pass, has only what needs systemd or cgroup v2. `make test-release` runs all.
in_full() { [ "$(<scope)" = short ] || "$1"; }
. ./sections.sh

install_package
run_work
in_full run_image
nest_cells
in_full run_tenant
in_full serve_clients
in_full found_swarm
in_full deploy
in_full enrol_device
in_full open_shop
keep_work
in_full upgrade
in_full roll_out
in_full ordinary_user
in_full in_container
in_full join_node
in_full remove_package
shut_down
