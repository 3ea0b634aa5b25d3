#!/bin/sh
# boot-host.sh NAME DIR LAYERS SHARE: PID 1 of a test host's new namespaces. Builds the root file system and becomes systemd.
# DIR holds what the host writes, LAYERS are the overlayfs lower directories, and SHARE appears read-only as /share.
set -eu
name=$1 dir=$2 layers=$3 share=$4
root=$dir/root

mkdir -p "$dir/upper" "$dir/work" "$root"
mount -t overlay overlay -o "lowerdir=$layers,upperdir=$dir/upper,workdir=$dir/work" "$root"
# Container runtimes cannot keep their overlays on an overlay, and overlayfs cannot rename a lower directory.
for path in var/lib etc/kubernetes; do
  mkdir -p "$root/$path"
  [ -d "$dir/disk/$path" ] || { mkdir -p "$dir/disk/$path" && cp -a "$root/$path/." "$dir/disk/$path"; }
  mount --bind "$dir/disk/$path" "$root/$path"
done
mkdir -p "$root/share"
mount --bind -o ro "$share" "$root/share"
mount -t tmpfs -o mode=755 tmpfs "$root/run"

# None of the machine's disks, and a kernel log that is /dev/null.
mount -t tmpfs -o mode=755 tmpfs "$root/dev"
for device in null:1:3 zero:1:5 full:1:7 random:1:8 urandom:1:9 tty:5:0 kmsg:1:3; do
  numbers=${device#*:}
  mknod -m 666 "$root/dev/${device%%:*}" c "${numbers%:*}" "${numbers#*:}"
done
mkdir "$root/dev/pts" "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
mount -t tmpfs tmpfs "$root/dev/shm"

# Kernel settings are read-only, except those of the host's own network namespace.
mount -t proc proc "$root/proc"
mount --bind "$root/proc/sys" "$root/proc/sys"
mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
mount -o remount,bind,ro "$root/proc/sys"
[ ! -e "$root/proc/sysrq-trigger" ] || mount --bind "$root/dev/null" "$root/proc/sysrq-trigger"
# The kubelet exits unless it reads these values or can write them, so plain files cover them.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  path=${setting%=*}
  echo "${setting#*=}" > "$dir/${path##*/}"
  [ ! -e "$root/proc/sys/$path" ] || mount --bind "$dir/${path##*/}" "$root/proc/sys/$path"
done
mount -t sysfs -o ro sysfs "$root/sys"

# The machine's cgroup hierarchies, each rooted at the host's own cgroup.
mount -t tmpfs -o mode=755 tmpfs "$root/sys/fs/cgroup"
findmnt --raw --noheadings --types cgroup,cgroup2 --output TARGET,FSTYPE,FS-OPTIONS | grep '^/sys/fs/cgroup' |
  while read -r target type options; do
    mkdir -p "$root$target"
    case $options in *name=*) options=none,$options ;; esac
    mount -t "$type" -o "$options" "$type" "$root$target"
  done

echo "$name" > "$root/etc/hostname"
echo "127.0.0.1 localhost $name" > "$root/etc/hosts"
echo 'nameserver 127.0.0.1' > "$root/etc/resolv.conf"
[ -s "$dir/upper/etc/machine-id" ] || tr -d - < /proc/sys/kernel/random/uuid > "$root/etc/machine-id"

cd "$root"
pivot_root . mnt
cd /
umount --lazy /mnt
mount --make-rshared /
exec env -i container=rekindle-lab setpriv \
  --bounding-set=-sys_module,-sys_time,-sys_rawio,-syslog,-mac_admin,-mac_override,-wake_alarm,-audit_control \
  /lib/systemd/systemd
