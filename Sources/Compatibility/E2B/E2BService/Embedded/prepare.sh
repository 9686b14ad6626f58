# Runs as root before the steps of a template. Gives the image what E2B's own preparation does, as far as it lacks it.
# shellcheck shell=sh
set -e
mkdir -p /etc/profile.d /etc/sudoers.d /home /tmp
touch /etc/passwd /etc/group
grep -q '^root:' /etc/passwd || echo 'root:*:0:0::/root:/bin/sh' >>/etc/passwd

missing=
for tool in sudo curl git ss pgrep; do command -v "$tool" >/dev/null || missing="$missing $tool"; done
install_tools() {
  if command -v apt-get >/dev/null; then
    apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends \
      sudo ca-certificates curl git iproute2 procps && rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb
  elif command -v apk >/dev/null; then
    apk add --no-cache bash sudo ca-certificates curl git iproute2 procps
  elif command -v dnf >/dev/null; then
    dnf -y -q install sudo git-core iproute procps-ng && dnf clean all
  else
    false
  fi
}
[ -z "$missing" ] || install_tools || echo "warning: the image lacks$missing, which could not be installed"

echo 'user ALL=(ALL:ALL) NOPASSWD: ALL' >/etc/sudoers.d/user
chmod 440 /etc/sudoers.d/user

# /etc/profile of most distributions replaces PATH.
cat >/etc/profile.d/00-aether-path.sh <<'END'
[ -z "${AETHER_PATH-}" ] || PATH=$AETHER_PATH
unset AETHER_PATH
END
