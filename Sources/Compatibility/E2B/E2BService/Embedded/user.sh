# Adds the account $name, unless it exists.
# shellcheck shell=sh disable=SC2154
set -e
if ! grep -q "^$name:" /etc/passwd; then
  id=1000
  while cut -d : -f 3 /etc/passwd /etc/group | grep -qx "$id"; do id=$((id + 1)); done
  grep -q "^$name:" /etc/group || echo "$name:x:$id:" >>/etc/group
  group=$(grep "^$name:" /etc/group | cut -d : -f 3)
  shell=/bin/sh
  [ ! -x /bin/bash ] || shell=/bin/bash
  echo "$name:*:$id:$group::/home/$name:$shell" >>/etc/passwd
  mkdir -p "/home/$name"
  [ ! -d /etc/skel ] || cp -a /etc/skel/. "/home/$name"
  chown -R "$id:$group" "/home/$name"
fi
