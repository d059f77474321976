// SPDX-License-Identifier: Apache-2.0

/// Valid output of the scripts for hosts; a host sends the text between backticks in hexadecimal.
enum HostOutputs {
  private static let digest = String(repeating: "5a", count: 32)

  static let probe = """
    kubewright-probe 1
    time 1000
    hostname worker
    kernel 6.8.0-31-generic
    machine x86_64
    os ID="ubuntu"
    os VERSION_ID=24.04
    elf 7f454c4602010100000000000000000003003e00
    cgroup v2
    memory-kib 2048000
    cpus 4
    free-kib 9000000
    systemd systemd 255
    cluster-ca \(digest)
    shared-state 3
    tool apt-get /usr/bin/apt-get
    swap /dev/sda2
    address 192.0.2.11/24
    subnet 192.0.2.11/24
    subnet 2001:db8::1/64
    hidden-address ::ffff:192.0.2.1
    small-mtu 192.0.2.11 1450
    ipv6-route eth0
    listen 22 users:(("sshd",pid=1,fd=3))
    listen 0x1F90
    service active firewalld.service
    firewalld s "1.3.3"
    rule -A INPUT -i eth0 -j DROP
    chain inet filter input hook input priority 0; policy drop;
    chain-rule tcp dport 22 counter packets 5 bytes 300 accept
    containerd containerd github.com/containerd/containerd v1.6.20~ds1
    firmware Amazon EC2
    hosts-template /etc/cloud/templates/hosts.debian.tmpl
    flash-mode 770 88
    managed-instance mi-0123456789abcdef0 eu-west-1
    uses address 2: eth0 inet 192.0.2.11/24 brd 192.0.2.255 scope global eth0
    uses route 10.8.0.0/16 via 192.0.2.1 dev eth0
    pod-resolver 127.0.0.53
    containerd-root /data/containerd
    setting net.ipv4.ip_forward=0 /etc/sysctl.conf
    manifest
    kubewright-manifest 1 prod
    unit:etcd.service
    end

    """

  static let manifest = """
    kubewright-manifest 1 prod
    file:/etc/kubernetes/a%20b.conf mode=0600 @existed=yes
    unit:kubelet.service
    link:/etc/docker/daemon.json target=%c3%a9

    """

  static let observations = """
    id 0 file:/etc/a%20b
    id 1 unit:kubelet.service
    id 2 link:/etc/c
    id 3 sysctl:net.ipv4.ip_forward
    stat 0 81a4 12 0 0 root/domain users
    sha256 0 \\\(digest)
    content 0 `one\ntwo`
    sha256 1.dropin \(digest)
    stamp 1 12
    target 2 `/etc/d`
    exists 3
    value 3 4096 87380
    module 3 loaded
    swap 3 yes no no
    units 1 2
    LoadState=loaded
    ActiveState=active

    LoadState=not-found
    units-end
    end

    """

  static let steps = [
    "kubewright-step begin unit:kubelet.service",
    "kubewright-step ok file:/etc/a%20b `a note`",
    "kubewright-step fail unit:etcd.service `line 1\nline 2\n\nexit code 1\n \n`",
  ]

  private static let links = """
    kubewright-join 1
    curl yes
    nameserver 192.0.2.2
    address 192.0.2.10
    authority ok
    clock 1440938160
    date `Sun, 30 Aug 2015 12:36:00 GMT`
    unit kubelet LoadState=loaded ActiveState=active NRestarts=0
    unit runtime LoadState=loaded ActiveState=failed
    log-kubelet `E0830 12:36:00 Unable to register node\nUnauthorized`
    cni-folder
    cni `10-aws.conflist`
    """

  static let joins = [
    """
    \(links)
    connect `0 401 0.002 192.0.2.10`
    credential 0
    expiration `2015-08-30T12:50:00Z`
    token eks
    sts-host `sts.us-west-2.amazonaws.com`
    signed-region `us-west-2`
    sts 0 200 `<Arn>arn:aws:sts::123456789012:assumed-role/node/i-0abc</Arn>`
    whoami 0 403 `{"status":"Failure","message":"forbidden: User \\"system:node:a\\" cannot"}`
    node 0 200 `{"status":{"conditions":[{"type":"Ready","status":"False","message":"cni"}]}}`
    end

    """,
    """
    \(links)
    connect `60 000 0.002 192.0.2.10`
    connect-message `curl: (60) SSL certificate problem: certificate has expired`
    credential 1
    credential-message `there are no AWS credentials`
    metadata 0 404
    metadata-role `node`
    credential-service 28
    sts 0 403 `{"Error":{"Code":"ExpiredToken","Message":"expired"}}`
    node 0 401 `Unauthorized`
    end

    """,
  ]
}
