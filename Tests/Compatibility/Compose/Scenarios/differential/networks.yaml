# Names, addresses and ports. The format is described in ../compose_differential.py.
host-name:
  service: {hostname: www}
  inside: hostname; echo $(cat /etc/hostname) $HOSTNAME; can eval 'ip -4 address show eth0 | grep -w $(hostname -i)'
usual-host-name:
  inside: hostname | sed -E 's/^[0-9a-f]{12}$/an ID/'
  difference: Host name
  aether: "networks-usual-host-name-v1-1"
domain-name:
  service: {hostname: www2, domainname: example.test}
  inside: hostname; hostname -f
  docker: "www2; www2.example.test"
  source: Podman 4.3 leaves it out of /etc/hosts. See updateHostsFile in moby's libnetwork/sandbox_dns_unix.go.
extra-hosts:
  service: {extra_hosts: ["fixed=203.0.113.2"]}
  inside: await wget -qO- fixed; grep -c fixed /etc/hosts
  difference: extra_hosts
  aether: "page; 0"
hosts-file:
  inside: echo 203.0.113.2 added >>/etc/hosts; await wget -qO- added; stat -c '%u %a' /etc/hosts /etc/hostname /etc/resolv.conf
interfaces:
  inside: ls /sys/class/net | grep -E '^(eth|lo)'; cat /sys/class/net/eth0/mtu; ip route | grep -c default
names:
  others:
    web: {command: httpd -f -h /seed, networks: {default: {aliases: [alias]}}}
    named: {command: httpd -f -h /seed, container_name: the_name}
  inside: for name in web alias networks-web-1 the_name; do await wget -qO- $name/file; done; can nslookup -type=a nobody.
name-server-address:
  inside: awk '$1 == "nameserver" {print $2}' /etc/resolv.conf
  docker: "127.0.0.11"
  source: Podman answers at the gateway. See resolverIPSandbox in moby's libnetwork.
  difference: Name server
  aether: "127.0.0.53"
docker-name-server:
  inside: can nslookup -timeout=20 -type=a $S. 127.0.0.11
  docker: "yes"
  source: Podman answers at the gateway. See resolverIPSandbox in moby's libnetwork.
outside-name:
  inside: await wget -qO- outside.example
name-servers:
  service: {dns: [203.0.113.2], dns_search: [example], dns_opt: ["attempts:3"]}
  inside: grep -o attempts:3 /etc/resolv.conf; await wget -qO- outside
replicas:
  others: {many: {deploy: {replicas: 2}}}
  inside: await eval '[ $(nslookup -type=a many. | grep -c "^Address:.[0-9.]*$") = 2 ] && echo both'
fixed-address:
  service: {networks: {fixed: {ipv4_address: 172.29.7.20}}}
  declare: {networks: {fixed: {ipam: {config: [{subnet: 172.29.7.0/24}]}}}}
  inside: ip -4 -o address show eth0 | awk '{print $4}'; ip route | awk '/default/ {print $3}'
internal-network:
  service: {networks: [back]}
  others: {both: {command: httpd -f -h /seed, networks: [back, default]}, front: {}}
  declare: {networks: {back: {internal: true}}}
  inside: await wget -qO- both/file; can timeout 2 nslookup -type=a front.; can timeout 2 wget -qO- 203.0.113.2
private-address:
  inside: can timeout 20 wget -qO- 192.168.77.2
  difference: Private addresses
  aether: "no"
port-of-the-host:
  inside: can timeout 20 wget -qO- 192.168.77.1:8000
  difference: Private addresses
  aether: "no"
published-port:
  service: {ports: ["8001:80"]}
  inside: mkdir /cgi-bin; printf '#!/bin/sh\necho; echo $REMOTE_ADDR' >/cgi-bin/who; chmod +x /cgi-bin/who; httpd -p 0.0.0.0:80
  after: await neighbour curl -fsm 5 192.168.77.1:8001/cgi-bin/who; can curl -fsm 60 127.0.0.1:8001/cgi-bin/who
port-on-loopback:
  service: {ports: ["127.0.0.1:8002:80"]}
  inside: httpd -h /seed
  after: await curl -fsm 5 127.0.0.1:8002/file; can neighbour curl -fsm 2 192.168.77.1:8002/file
chosen-port:
  service: {ports: ["80"]}
  inside: httpd -h /seed
  after: await curl -fsm 5 127.0.0.1:$(compose port $S 80 | sed 's/.*://')/file
published-port-from-inside:
  others: {publisher: {command: httpd -f -h /seed, ports: ["8003:80"]}}
  inside: await wget -qO- publisher/file; await timeout 20 wget -qO- 192.168.77.1:8003/file
no-network:
  service: {network_mode: none}
  inside: ls /sys/class/net | grep -E '^(eth|lo)'; can ping -c1 localhost
host-network:
  service: {network_mode: host}
  inside: await wget -qO- 127.0.0.1:8000; ls /sys/class/net | grep -x lan
network-of-a-service:
  service: {network_mode: "service:owner"}
  others: {owner: {command: "httpd -f -h /seed -p 127.0.0.1:80"}}
  inside: await wget -qO- 127.0.0.1/file; can pidof httpd
network-of-a-container:
  service: {network_mode: "container:the_vpn", depends_on: [vpn]}
  others: {vpn: {command: "httpd -f -h /seed -p 127.0.0.1:80", container_name: the_vpn}}
  inside: await wget -qO- 127.0.0.1/file
