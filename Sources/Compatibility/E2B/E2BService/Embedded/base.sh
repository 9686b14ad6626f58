# The template `base`, on Debian.
# shellcheck shell=sh
set -e
apt-get -qq update
DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends \
  python3 python3-pip python3-venv python-is-python3 nodejs npm openssh-client openssh-server less make rsync unzip xz-utils
# Sandboxes must not share host keys, and scripts for E2B install packages without a virtual environment.
rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb /etc/ssh/ssh_host_* /usr/lib/python3*/EXTERNALLY-MANAGED
