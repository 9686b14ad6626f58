#!/usr/bin/env bash
# Kubernetes as kubeadm installs it, under systemd, with Aether as its runtime. scripts/testing/test-kubeadm runs it.
cd "$(dirname "$0")" || exit
export KUBECONFIG=/etc/kubernetes/admin.conf
busiest() { echo "note  seconds of CPU after $SECONDS s: $(ps -eo comm=,times= --sort=-times | head -n 12 | xargs)"; }
step() {
  if bash -eo pipefail -c "$2" >output 2>&1; then echo "ok    $1 (at $SECONDS s)"; else
    echo "FAIL  $1"
    tail -n 30 output
    for unit in aetherd kubelet; do journalctl -u $unit -n 25 --no-pager -o cat; done
    tail -n 8 /var/log/pods/*/*/*.log
    kubectl get pods -A -o wide
    busiest
    exit 1
  fi
}
eventually() { timeout 300 bash -c "until $1; do sleep 3; done"; }
export -f eventually

# What a host has from its network, and from the packages of Kubernetes.
ip link add lan type dummy
ip address add 192.0.2.10/24 dev lan
ip link set lan up
ip route add default via 192.0.2.1
echo 'nameserver 192.0.2.1' >/etc/resolv.conf
# The kubelet's own rules would load nf_conntrack, but this server has no iptables.
modprobe -a br_netfilter nf_conntrack
sysctl -qw net.ipv4.ip_forward=1
mkdir -p /opt/cni /etc/cni/net.d
mv cni /opt/cni/bin
mv kubeadm kubectl kubelet /usr/bin
cat >/etc/systemd/system/kubelet.service <<'UNIT'
[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStart=/usr/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \
  --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS
Restart=always
RestartSec=10
[Install]
WantedBy=multi-user.target
UNIT
cat >pods.conflist <<'JSON'
{"cniVersion": "1.0.0", "name": "pods", "plugins": [
  {"type": "bridge", "isDefaultGateway": true, "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "10.244.0.0/24"}}]}
JSON
cat >web.yaml <<'YAML'
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  tolerations: [{operator: Exists}]
  securityContext: {seLinuxOptions: {type: spc_t, level: s0}}
  containers:
    - name: main
      image: programs:1
      command: [busybox, httpd, -f, -p, "8000", -h, /etc]
      resources: {limits: {memory: 64Mi}}
YAML
# Without a network, kubeadm cannot look up the latest version.
VERSION=$(kubeadm version -o short)
export VERSION
# An emulated API server takes about as long to start as kubeadm waits by default. It can also take longer to answer than
# the 10 seconds after which an elected controller exits, and a single control plane needs no election.
cat >kubeadm.yaml <<YAML
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {criSocket: "unix:///run/aether/cri.sock"}
timeouts: {controlPlaneComponentHealthCheck: 15m, kubernetesAPICall: 5m}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $VERSION
controllerManager: {extraArgs: [{name: leader-elect, value: "false"}]}
scheduler: {extraArgs: [{name: leader-elect, value: "false"}]}
YAML

step "the runtime has the images" 'dpkg -i ./*.deb
  echo "cri: {cni: {configurations: /etc/cni/net.d}}" >>/etc/aether/aetherd.yaml
  systemctl restart aetherd
  aether image import --owner system:kubernetes image --name programs:1
  rm -r image ./*.deb
  for name in $(kubeadm config images list --kubernetes-version "$VERSION"); do
    aether image tag --owner system:kubernetes programs:1 "$name"
  done'
step "kubeadm init" 'systemctl enable kubelet
  kubeadm init --config kubeadm.yaml
  grep -x "cgroupDriver: systemd" /var/lib/kubelet/config.yaml'
# CoreDNS 1.8 lacks the option `disable` of its cache.
step "the node, kube-proxy and CoreDNS are ready" 'kubectl -n kube-system get configmap coredns -o yaml | grep -v "^ *disable " | kubectl replace -f -
  mv pods.conflist /etc/cni/net.d
  kubectl wait node/server --for condition=Ready --timeout 5m
  kubectl -n kube-system rollout status daemonset/kube-proxy --timeout 5m
  kubectl -n kube-system rollout status deployment/coredns --timeout 10m'
step "a pod with SELinux options has its limit" 'kubectl apply -f web.yaml
  kubectl wait pod/web --for condition=Ready --timeout 5m
  kubectl exec web -- busybox cat /sys/fs/cgroup/memory.max | grep -x 67108864'
step "a service answers by its name" 'kubectl expose pod web --port 80 --target-port 8000
  eventually "kubectl exec web -- busybox wget -qO- http://web.default.svc.cluster.local/hostname | grep -x web"'
busiest
step "pods outlive restarts of the runtime, the kubelet and systemd" 'before=$(pgrep "^(etcd|kube-apiserver|coredns|busybox)$")
  systemctl daemon-reexec
  systemctl restart aetherd kubelet
  eventually "kubectl exec web -- busybox wget -qO- http://web.default.svc.cluster.local/hostname | grep -x web"
  [ "$(pgrep "^(etcd|kube-apiserver|coredns|busybox)$")" = "$before" ]'
step "kubeadm reset leaves no pod" 'kubeadm reset --force --cri-socket unix:///run/aether/cri.sock
  ! pgrep -a "^(etcd|kube-.*|coredns|busybox)$"'
