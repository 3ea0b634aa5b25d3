#!/bin/sh
# build-image.sh DIR LAYERS TAG: builds DIR/source with the shipped Dockerfile into DIR/image.tar, on the base images of DIR/*.tar.
# Runs in new mount and PID namespaces, on the machine's network: `npm ci` needs the npm registry.
set -eu
dir=$1 layers=$2 tag=$3
root=$dir/root

mkdir "$dir/upper" "$dir/work" "$dir/storage" "$root"
mount -t overlay overlay -o "lowerdir=$layers,upperdir=$dir/upper,workdir=$dir/work" "$root"
mkdir -p "$root/build" "$root/var/lib/containers"
mount --bind "$dir" "$root/build"
mount --bind "$dir/storage" "$root/var/lib/containers"
mount -t proc proc "$root/proc"
mount -t sysfs -o ro sysfs "$root/sys"
mount --rbind /dev "$root/dev"
cp /etc/hosts /etc/resolv.conf "$root/etc/"
cd "$root"
pivot_root . mnt
cd /
umount --lazy /mnt

export BUILDAH_ISOLATION=chroot STORAGE_DRIVER=overlay TMPDIR=/build
buildah pull --quiet docker-archive:/build/builder.tar
buildah pull --quiet docker-archive:/build/runtime.tar
# Buildah's default limits are higher than a process without CAP_SYS_RESOURCE may set.
buildah bud --pull-never --ulimit nofile=20000:20000 --ulimit nproc=20000:20000 \
  --build-arg BUILDER=localhost/node-builder:24 --build-arg NODE=localhost/node-slim:24 \
  --file /build/source/deploy/image/Dockerfile --tag "$tag" /build/source
buildah push --quiet "$tag" "docker-archive:/build/image.tar:$tag"
