#cloud-config
# The same user data for all machines of a cluster, on Debian or Ubuntu. Replace:
#
#   SECRET       with the output of `kvasir machine secret`
#   10.0.0.N     with the machines' addresses or DNS names
#   /dev/sdb     with the data disk, which is blank or has an ext4 file system with the label kvasir. If a machine has another blank
#                disk, use a name that cannot move to that one, such as /dev/disk/by-id/…
#   PACKAGE_URL  with the location of kvasir_VERSION_amd64.deb
#
# The secret gives access to all data, and on most clouds every process of a machine can read its user data. If others run programs
# there, write that line from your secret store instead. See docs/MACHINES.md#one-configuration-for-all-machines.

# This waits for the disk, which a cloud may attach late, and formats it only if it is blank. `fs_setup` can erase the disk of a
# recreated machine, even with `overwrite: false`. To blkid, a disk also looks blank if it cannot be read or its first superblock
# is damaged, so this reads the disk and looks for the second superblock. That one survives `wipefs`: format such a disk yourself,
# with `mkfs.ext4 -L kvasir`.
bootcmd:
  - |
    disk=/dev/sdb
    for _ in $(seq 300); do [ -b $disk ] || blkid -L kvasir && break; sleep 1; done
    [ ! -b $disk ] || { head -c 256M $disk >/dev/null && cloud-init-per instance format sh -c "
      blkid -L kvasir || blkid --probe $disk || [ \$? != 2 ] ||
        dumpe2fs -h -o superblock=32768 -o blocksize=4096 $disk | grep 'volume name' || mkfs.ext4 -q -L kvasir $disk"; }
mounts:
  - [LABEL=kvasir, /var/lib/kvasir, ext4, "defaults,nofail", "0", "2"]

write_files:
  - path: /etc/kvasir/start.env
    permissions: "0600"
    content: |
      KVASIR_JOIN_SECRET=SECRET
      KVASIR_MACHINES=10.0.0.1,10.0.0.2,10.0.0.3
  # Without its disk, the machine would look wiped, and replace itself.
  - path: /etc/systemd/system/kvasir.service.d/disk.conf
    content: |
      [Unit]
      RequiresMountsFor=/var/lib/kvasir
      AssertPathIsMountPoint=/var/lib/kvasir

packages: [curl]
runcmd:
  - [curl, -fsSL, --retry, "5", -o, /tmp/kvasir.deb, PACKAGE_URL]
  - [apt-get, install, -y, /tmp/kvasir.deb]
  # Without --no-block, this would wait for the other machines.
  - [systemctl, enable, --now, --no-block, kvasir]
