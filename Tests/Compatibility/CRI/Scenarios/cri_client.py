"""A client of CRI, with grpcio and nothing but the protobuf definitions."""

import contextlib
import os
import sys

import grpc
from node import PROJECT, until

sys.path.append(PROJECT + "/proto")
api = grpc.protos("runtime/v1/api.proto")
METHODS = {method.name: method for service in api.DESCRIPTOR.services_by_name.values() for method in service.methods}
OWNER = "system:kubernetes"
SLEEP = ["sleep", "1000"]
NODE_NETWORK = {"namespace_options": {"network": "NODE"}}


class Runtime:
    """`runtime.Version()` makes that call; the fields of its request are keywords."""

    def __init__(self, node, version="v1", channel=None):
        self.node, self.version, self.called, self.count = node, version, set(), 0
        options = [("grpc.max_receive_message_length", 16 << 20), ("grpc.use_local_subchannel_pool", 1)]
        self.channel = channel or grpc.insecure_channel(f"unix:{node.root}/run/cri.sock", options)

    def stub(self, name):
        method = METHODS[name]
        self.called.add(name)
        request, response = (getattr(api, message.name) for message in [method.input_type, method.output_type])
        kind = self.channel.unary_stream if method.server_streaming else self.channel.unary_unary
        path = f"/runtime.{self.version}.{method.containing_service.name}/{name}"
        return kind(path, request.SerializeToString, response.FromString), request

    def __getattr__(self, name):
        stub, request = self.stub(name)
        return lambda **fields: stub(request(**fields), timeout=180)

    def pod(self, name="pod", security=None, linux=None, **fields):
        config = {
            "metadata": {"name": name, "namespace": "shop", "uid": name + "-uid"},
            "log_directory": f"{self.node.folder}/logs/{name}",
            "linux": {"security_context": security or {}} | (linux or {}),
        }
        return self.RunPodSandbox(config=config | fields).pod_sandbox_id

    def create(self, pod, command=SLEEP, security=None, resources=None, **fields):
        self.count += 1
        config = {
            "metadata": {"name": f"c{self.count}"},
            "image": {"image": "box"},
            "command": ["sh", "-c", command] if isinstance(command, str) else command,
            "log_path": f"c{self.count}/0.log",
            "linux": {
                "security_context": {"namespace_options": {"pid": "CONTAINER"}} | (security or {}),
                "resources": resources or {},
            },
        }
        return self.CreateContainer(pod_sandbox_id=pod, config=config | fields).container_id

    def start(self, pod, *arguments, **fields):
        container = self.create(pod, *arguments, **fields)
        self.StartContainer(container_id=container)
        return container

    def status(self, container):
        return self.ContainerStatus(container_id=container).status

    def ended(self, container):
        until(lambda: self.status(container).state == api.CONTAINER_EXITED)
        return self.status(container)

    def log(self, container):
        """Its records without their times."""
        with open(self.status(container).log_path) as file:
            return [line.rstrip("\n").split(" ", 1)[1] for line in file]

    def says(self, pod, *arguments, **fields):
        """What a container prints until its end."""
        container = self.start(pod, *arguments, **fields)
        self.ended(container)
        return "\n".join(record[len("stdout F ") :] for record in self.log(container))

    def sh(self, container, command):
        answer = self.ExecSync(container_id=container, cmd=["sh", "-c", command])
        return (answer.stdout + answer.stderr).decode().strip()

    def address(self, pod):
        return self.PodSandboxStatus(pod_sandbox_id=pod).status.network.ip

    def remove_all(self):
        for pod in self.ListPodSandbox().items:
            self.RemovePodSandbox(pod_sandbox_id=pod.id)
        state = self.node.root
        folders = ["cri/sandbox", "cri/container", "images/holders", "images/snapshots", "node/cells", "run/cells"]
        left = [
            name for folder in folders if os.path.isdir(f"{state}/{folder}") for name in os.listdir(f"{state}/{folder}")
        ]
        assert not left + self.node.groups(), left + self.node.groups()


def runtime(node, configuration="", isolated=True, **settings):
    """Starts the daemon with the image `box`, in network and mount namespaces of its own, which `node.inside` enters."""
    node.sh(f"""mkdir -p files/bin files/etc files/www files/tmp; cp /bin/busybox files/bin
        chroot files /bin/busybox --install -s /bin; echo hello >files/www/index.html
        printf 'root:x:0:0::/root:\\nweb:x:33:34::/www:\\n' >files/etc/passwd; echo staff:x:50:web >files/etc/group
        umoci init --layout oci; umoci new --image oci:1; umoci insert --image oci:1 files /
        umoci config --image oci:1 --config.env A=image {configuration}
        skopeo copy -q oci:oci:1 docker-archive:box.tar:box:latest""")
    node.inside = ""
    if isolated:
        prepare = "ip link set lo up; ip address add 198.51.100.1 dev lo"
        holder = node.spawn(f"unshare -nm sh -c '{prepare}; touch isolated; exec sleep 1000'")
        until(lambda: os.path.exists(node.folder + "/isolated"))
        node.inside = f"nsenter -t {holder.pid} -n -m --wdns={node.folder}"
    node.start(node.inside, **settings)
    node.sh(f"aether image import --owner {OWNER} box.tar")
    return Runtime(node)


@contextlib.contextmanager
def fails(code, text=""):
    try:
        yield
    except grpc.RpcError as error:
        assert error.code().name == code and text in error.details(), error
    else:
        raise AssertionError(f"no {code}")
