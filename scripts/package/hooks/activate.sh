# As with `quorate install`, each version gets its own directory, and /usr/lib/quorate is a symlink
# that is switched atomically. So running services keep the files that they started from, and no
# agent is ever missing. Starts no service.
versions=/usr/lib/quorate-versions
folder=$versions/@FOLDER@
current=/usr/lib/quorate

# True if a process has mapped a file under $1, or names one on its command line
in_use() {
  echo "$1/" | grep -qsF -f - /proc/[0-9]*/maps /proc/[0-9]*/cmdline
}

# Atomically makes $1 a symlink to $2
switch() {
  ln -sfT "$2" "$1.new"
  mv -fT "$1.new" "$1"
}

if [ ! -d "$folder" ]; then
  mkdir -p $versions
  rm -rf "$folder.new"
  # Hard links save space. They are safe, because dpkg and rpm never write into an existing file.
  cp -al /usr/lib/quorate-package "$folder.new" 2>/dev/null || {
    rm -rf "$folder.new"
    cp -a /usr/lib/quorate-package "$folder.new"
  }
  mv -T "$folder.new" "$folder"
fi
"$folder/deploy/host/fapolicyd-trust"
"$folder/bin/quorate" --version >/dev/null # abort before the switch if it cannot run here

before=$(readlink -e $current || :)
if [ -n "$before" ] && [ ! -L $current ]; then
  # A plain npm installation, which is a directory and not a symlink
  before=$versions/replaced-$$
  mv -T $current "$before"
fi
switch $current "quorate-versions/${folder##*/}"
if [ -n "$before" ] && [ "$before" != "$folder" ]; then
  switch $versions/previous "${before##*/}"
fi
# The package must not own this link, because a running node still needs it after a removal
if [ ! -e /usr/share/quorate/ocf ]; then
  mkdir -p /usr/share/quorate
  switch /usr/share/quorate/ocf $current/deploy/ocf
fi

# `quorate install` puts units in /etc, where they would override the package's units
for unit in "$folder"/deploy/systemd/*; do
  name=${unit##*/}
  own=/etc/systemd/system/$name
  rm -f "/run/systemd/system/$name" # left by prerm
  [ -f "$own" ] && [ ! -L "$own" ] || continue
  if cmp -s "$own" "$unit" || cmp -s "$own" "$before/deploy/systemd/$name"; then
    rm "$own"
  else
    echo "$own was edited, and is used instead of the package's."
    echo "Remove it, and put your changes into a drop-in: systemctl edit $name"
  fi
done
[ ! -d /run/systemd/system ] || systemctl --system daemon-reload || :

if [ -n "$before" ] && [ "$before" != "$folder" ] && in_use "$before"; then
  echo "Services of Quorate that run use the old version until they are restarted."
  echo "On one node at a time, run: quorate upgrade restart"
fi
previous=$(readlink -e $versions/previous || :)
for old in $versions/*/; do
  old=${old%/}
  [ ! -L "$old" ] && [ "$old" != "$folder" ] && [ "$old" != "$previous" ] || continue
  in_use "$old" || rm -rf "$old"
done
