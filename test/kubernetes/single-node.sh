#!/usr/bin/env bash
# Runs a single-node Kubernetes cluster with its state in DIRECTORY, and loads the images in DIRECTORY/images.tar.
#   unshare --net --mount --uts --pid --fork --mount-proc --kill-child single-node.sh DIRECTORY
# The namespaces keep its addresses, firewall rules and mounts off the host, and all its processes exit with this script.
set -euo pipefail
[ $$ -eq 1 ] || { echo 'run this script in new namespaces: see its first lines' >&2; exit 2; }
tools=$(cd "$(dirname "$0")/../../.tmp/kubernetes" && pwd -P)
PATH=$tools/bin:$PATH
cd "$1"
node_ip=10.88.0.1

hostname node
ip link set lo up
ip link add cni0 type bridge
ip address add "$node_ip/24" dev cni0
ip link set cni0 up
ip route add default dev cni0
for directory in /run /var/lib /var/log /opt; do mount -t tmpfs tmpfs "$directory"; done
mkdir -p /opt/cni
# The kubelet changes these kernel settings, which apply to the whole host. Give the kubelet copies of them instead.
for setting in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes}; do
  cat "/proc/sys/$setting" >"/run/${setting##*/}"
  mount --bind "/run/${setting##*/}" "/proc/sys/$setting"
done
mount --make-rshared /

openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=kubernetes -addext "subjectAltName=IP:$node_ip" \
  -keyout server.key -out server.crt 2>/dev/null
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens.csv
cat >kubeconfig <<EOF
{ apiVersion: v1, kind: Config, current-context: test,
  clusters: [{ name: test, cluster: { server: 'https://$node_ip:6443', certificate-authority: '$PWD/server.crt' } }],
  users: [{ name: admin, user: { token: '$token' } }],
  contexts: [{ name: test, context: { cluster: test, user: admin } }] }
EOF
export KUBECONFIG=$PWD/kubeconfig

mkdir cni
cat >cni/bridge.conflist <<EOF
{ "cniVersion": "0.4.0", "name": "pods", "plugins": [{ "type": "bridge", "bridge": "cni0", "isDefaultGateway": true,
  "hairpinMode": true, "ipam": { "type": "host-local", "subnet": "10.88.0.0/24" } }] }
EOF
cat >containerd.toml <<EOF
version = 2
root = "$PWD/containerd"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/gregor:pause"
disable_apparmor = true
disable_hugetlb_controller = true
restrict_oom_score_adj = true
cni = { bin_dir = "$tools/cni/usr/lib/cni", conf_dir = "$PWD/cni" }
EOF
cat >kubelet.yaml <<EOF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
clusterDNS: [$node_ip]
clusterDomain: cluster.local
resolvConf: ''
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
evictionHard: { memory.available: 1Mi }
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
volumePluginDir: $PWD/volume-plugins
EOF
# As in kubeadm's default, CoreDNS caches answers for up to 30 seconds.
cat >Corefile <<EOF
.:53 {
  kubernetes cluster.local in-addr.arpa {
    kubeconfig $KUBECONFIG
    ttl 30
  }
  cache 30
}
EOF

start() { "$@" >"$1.log" 2>&1 & }
await() {
  for _ in $(seq 360); do "$@" >/dev/null 2>&1 && return; sleep 0.5; done
  "$@"
}

start containerd --config containerd.toml
start etcd --data-dir /var/lib/etcd
# The watch cache needs a newer etcd than conda-forge has.
start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address "$node_ip" --service-cluster-ip-range 10.96.0.0/24 \
  --tls-cert-file server.crt --tls-private-key-file server.key --token-auth-file tokens.csv --service-account-issuer https://kubernetes \
  --service-account-key-file server.key --service-account-signing-key-file server.key --kubelet-preferred-address-types InternalIP \
  --watch-cache=false
await ctr version
ctr --namespace k8s.io images import images.tar >/dev/null
await kubectl get --raw /readyz
start kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 --root-ca-file server.crt \
  --service-account-private-key-file server.key --node-monitor-grace-period 5m
start kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
start kubelet --kubeconfig "$KUBECONFIG" --config kubelet.yaml --root-dir "$PWD/kubelet" --node-ip "$node_ip"
start kube-proxy --kubeconfig "$KUBECONFIG" --conntrack-max-per-core 0 --oom-score-adj 0
start coredns -conf Corefile
await kubectl wait --for condition=Ready node/node
await kubectl get serviceaccount default
echo ready
wait -n
echo 'a component of Kubernetes has exited' >&2
exit 1
