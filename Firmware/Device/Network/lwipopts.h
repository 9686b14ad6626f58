// lwIP without an operating system, in memory of its own: a full heap does not stop the network.
#pragma once

#define NO_SYS 1
#define SYS_LIGHTWEIGHT_PROT 0
#define LWIP_SOCKET 0
#define LWIP_NETCONN 0
#define LWIP_STATS 0

#define MEM_ALIGNMENT 4
#define MEM_SIZE (52 * 1024)
#define PBUF_POOL_SIZE 12
#define MEMP_NUM_TCP_SEG 120
#define MEMP_NUM_TCP_PCB 18
#define MEMP_NUM_UDP_PCB 16
#define SO_REUSE 1
#define MEMP_NUM_SYS_TIMEOUT (LWIP_NUM_SYS_TIMEOUT_INTERNAL + 2)

#define LWIP_DHCP 1
#define DHCP_DOES_ARP_CHECK 0
#define LWIP_DNS 1
#define ARP_QUEUEING 1

#define TCP_MSS 1460
#define TCP_WND (4 * TCP_MSS)
#define TCP_SND_BUF (8 * TCP_MSS)
#define TCP_SND_QUEUELEN 64
#define TCP_QUEUE_OOSEQ 0
// The default starts with the same number after each reset.
#define LWIP_HOOK_TCP_ISN(...) LWIP_RAND()
// lwIP 2.1 fails an assertion if its segments become smaller while some are queued. A peer could cause that with a late
// option MSS, or with a window that opens a little. No other option is in use, so the list of options is ended at its start.
#define LWIP_HOOK_TCP_INPACKET_PCB(pcb, header, options_size, first_size, rest, packet) \
  ((pcb)->state < ESTABLISHED ? ERR_OK                                                  \
                              : ((pcb)->snd_wnd_max = 0xFFFF, (first_size) ? *(u8_t *)((header) + 1) = 0 : 0, ERR_OK))

#define MQTT_VAR_HEADER_BUFFER_LEN 2048
#define MQTT_OUTPUT_RINGBUF_SIZE 8192
#define MQTT_REQ_MAX_IN_FLIGHT 32

// Only SHA-1 is taken from the code for PPP.
#define LWIP_INCLUDED_POLARSSL_SHA1 1
