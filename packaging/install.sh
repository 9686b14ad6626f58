#!/bin/sh
# Installs, upgrades or removes Aether from the archive that contains this script.
set -eu
usage() {
  cat <<'END'
usage: ./install.sh [--prefix DIR] [--no-start] [--uninstall] [--destdir DIR]

  --prefix DIR    where to install [default: /usr/local]
  --no-start      do not enable and start the service
  --uninstall     remove what was installed; state and configuration stay
  --destdir DIR   put DIR in front of all paths, and leave the system alone
END
}
fail() {
  echo "install.sh: $*" >&2
  exit 1
}

prefix=/usr/local
destination=''
should_start=yes
action=install
while [ $# -gt 0 ]; do
  case $1 in
  --prefix=* | --destdir=*)
    option=$1
    shift
    set -- "${option%%=*}" "${option#*=}" "$@"
    continue
    ;;
  --prefix | --destdir)
    case ${2:-} in '' | -*) fail "$1 needs a directory" ;; esac
    if [ "$1" = --prefix ]; then prefix=$2; else destination=$2; fi
    shift
    ;;
  --no-start) should_start=no ;;
  --uninstall) action=uninstall ;;
  -h | --help) usage && exit 0 ;;
  *) usage >&2 && fail "unknown option $1" ;;
  esac
  shift
done
case $prefix in
*[!A-Za-z0-9/._+-]* | [!/]* | '') fail "--prefix is \"$prefix\"; accepted: an absolute path of letters, digits and /._+-" ;;
esac
prefix=$(realpath --canonicalize-missing --no-symlinks "$prefix")
prefix=${prefix%/}
here=$(dirname "$(realpath "$0")")
# After a plain `su`, PATH lacks these directories.
PATH=$PATH:/usr/sbin:/sbin
target=$destination$prefix
list=$target/lib/aether/installed
# Succeeds if the installation is into the running system, as root, and systemd runs there.
manages_services() { [ -z "$destination" ] && [ "$(id -u)" = 0 ] && [ -d /run/systemd/system ]; }
# Succeeds if the service aetherd runs the daemon of this prefix.
service_uses_prefix() { systemctl cat aetherd 2>/dev/null | grep -q "^ExecStart=$prefix/bin/aetherd "; }

if [ "$action" = uninstall ]; then
  [ -e "$list" ] || fail "nothing was installed in $target"
  if manages_services && service_uses_prefix; then
    systemctl disable --now aetherd
    "$prefix/bin/aetherd" end-work
  fi
  while read -r file; do rm -f "$destination$file"; done <"$list"
  rm -f "$list"
  for folder in "$target/share/doc/aether" "$target/lib/aether"; do
    [ ! -d "$folder" ] || find "$folder" -depth -type d -empty -delete
  done
  if manages_services; then systemctl daemon-reload; fi
  echo "removed; state stays in /var/lib/aether, configuration in /etc/aether"
  exit 0
fi

# Everything that can be checked is checked before anything is written.
if [ -z "$destination" ]; then
  [ "$(id -u)" = 0 ] || fail "run it as root"
  [ ! -e /var/lib/dpkg/info/aether.list ] || [ ! -e /usr/bin/aetherd ] ||
    fail "the package aether is installed; upgrade it with apt, or remove it first"
  [ -x "$here/files/bin/aetherd" ] || fail "programs in $here cannot run; unpack the archive where it is not mounted noexec"
  for program in aetherd aether; do
    problem=$("$here/files/bin/$program" version --help 2>&1) ||
      fail "$program does not run here; it needs glibc 2.35, OpenSSL 3, libstdc++, libcrypt, nghttp2, zlib and zstd: $problem"
  done
  for library in libcurl.so.4 libarchive.so.13; do
    ldconfig -p | grep -q "$library" || fail "$library is missing; install its package first"
  done
fi

files=$(cd "$here/files" && find . -type f | sed 's|^\.||')
umask 022
# The files are listed first, so that --uninstall also removes an interrupted installation.
mkdir -p "${list%/*}"
for file in $files; do echo "$prefix$file"; done >"$list.next"
cat "$list.next" >>"$list"
# All files are copied before any is replaced. They are replaced by renaming, since the earlier version may be running.
trap 'for file in $files; do rm -f "$target$file.new"; done; rm -f "$list.next"' EXIT
for file in $files; do
  mkdir -p "$target${file%/*}"
  case $file in
  *.service) sed "s|@PREFIX@|$prefix|" "$here/files$file" ;;
  *) cat "$here/files$file" ;;
  esac >"$target$file.new"
  case $(stat -c %A "$here/files$file") in *x*) chmod 755 "$target$file.new" ;; esac
done
for file in $files; do mv -f "$target$file.new" "$target$file"; done
grep -vxFf "$list.next" "$list" | while read -r file; do rm -f "$destination$file"; done
mv "$list.next" "$list"
if [ ! -e "$destination/etc/aether/aetherd.yaml" ]; then
  mkdir -p "$destination/etc/aether"
  cat "$here/aetherd.yaml" >"$destination/etc/aether/aetherd.yaml"
fi
[ -z "$destination" ] || exit 0

grep -q '^aether:' /etc/group || groupadd --system aether
echo "Installed in $prefix. '$prefix/bin/aether doctor' checks this host."
if ! manages_services; then
  echo "systemd is not running here; start the daemon with: $prefix/bin/aetherd run"
elif [ "$should_start" = no ]; then
  echo "To start it now and at boot: systemctl enable $prefix/lib/systemd/system/aetherd.service && systemctl restart aetherd"
else
  systemctl daemon-reload
  systemctl enable "$prefix/lib/systemd/system/aetherd.service"
  # Workloads of an earlier version keep running.
  systemctl restart aetherd
  echo "aetherd is running, and starts at boot."
fi
