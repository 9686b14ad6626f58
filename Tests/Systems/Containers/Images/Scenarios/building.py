"""What the scenarios of builds share."""

import json
import os
import random

from node import until, write

BUILDAH = "buildah --root $PWD/buildah --runroot $PWD/buildah/run --storage-driver vfs"


def start(node, **configuration):
    """With the image `box`, whose /bin is a link, and a context in `app`."""
    node.sh("""mkdir -p files/usr/bin files/etc files/run app; mkdir -m 1777 files/tmp; ln -s usr/bin files/bin
        cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin; ln -s ../run/resolver/conf files/etc/resolv.conf
        printf 'root:x:0:0::/root:\\nweb:x:33:34::/www:\\n' >files/etc/passwd; echo staff:x:50: >files/etc/group
        tar -C files -cf box.tar .""")
    node.start(
        network={
            "pool": f"10.{random.randrange(100, 200)}.{random.randrange(256)}.0/24"
        },
        **configuration,
    )
    node.sh("aether image import box.tar")


def put(node, files):
    for name, text in files.items():
        os.makedirs(os.path.dirname(f"{node.folder}/app/{name}"), exist_ok=True)
        write(f"{node.folder}/app/{name}", text)


def build(node, text, options="", prefix=""):
    result = node.result(f"{prefix} aether image build -f - {options} app", text)
    assert result.returncode == 0, result
    return result


def fails(node, text, message, options="", prefix=""):
    node.refuses(f"{prefix} aether image build -q -f - {options} app", message, text)


def unpacked(node, source, name):
    """The files and the configuration of an image, as umoci sees them."""
    node.sh(
        f"skopeo copy -q {source} oci:layout:{name}; umoci unpack --image layout:{name} {name}"
    )
    files = node.sh(f"""cd {name}/rootfs; find . -mindepth 1 -printf '%p %y %m %U:%G %l' ! -type d -printf ' %n' , -printf '\\n'
        find . -type f -exec md5sum {{}} +; getcap -r .""")
    return set(files.splitlines()), json.loads(
        node.sh(f"skopeo inspect --config oci:layout:{name}")
    )["config"]


def user(node, name, options=""):
    return "AETHER_TOKEN=" + node.sh(
        f"aether user add {name} {options} >&2; aether user token {name}"
    )


def nothing_is_left(node):
    until(
        lambda: (
            not os.listdir(node.root + "/images/new")
            + os.listdir(node.root + "/node/cells")
            + node.groups()
        )
    )
