"""What the scenarios of machines share."""

import os
import shlex

from node import same, until


def image(node):
    """The image `box`: BusyBox, with a file and a folder that upper layers have removed."""
    node.sh("""mkdir -p files/{bin,etc,www,tmp,hidden} other; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        printf 'root:x:0:0::/root:\\nweb:x:33:34::/www:\\n' >files/etc/passwd; echo hello >files/www/index.html
        touch files/old files/hidden/old other/new; ln -s ../run/missing files/etc/resolv.conf
        umoci init --layout oci; umoci new --image oci:1; umoci insert --image oci:1 files /
        umoci insert --image oci:1 --whiteout /old; umoci insert --image oci:1 --opaque other /hidden
        umoci config --image oci:1 --config.env A=image
        skopeo copy -q oci:oci:1 docker-archive:box.tar:box:latest; aether image import box.tar""")


def inside(node, machine, script, status=0):
    return node.sh(f"aether machine exec {machine} -- sh -ec {shlex.quote(script)}", status=status)


def status(node, machine):
    return node.get(f"machine {machine}")["status"]


def nothing_is_left(node):
    for kind in ["machines", "snapshots", "cells"]:
        for item in node.get(kind)["items"]:
            node.sh(f"aether delete {kind} {item['metadata']['name']} --purge")
    node.sh("aether trash purge --all")
    until(lambda: not node.groups())
    for folder in ["machines/machines", "machines/snapshots", "node/cells", "run/cells"]:
        until(lambda folder=folder: not os.listdir(f"{node.root}/{folder}"))
    same(node.sh(f"find {node.root}/machines/base -type f -links +1"), "")
