"""Delays every packet to 127.0.0.1 in a new network namespace, through a TUN device, because not every kernel has netem.

network.py MICROSECONDS

Prints "ok up" when ready. Answers a line of port numbers with the number of TCP packets that have carried data to or from
them. A line "delay MICROSECONDS" changes the delay. Exits when its input is closed.
"""

import collections
import fcntl
import os
import select
import socket
import struct
import subprocess
import sys
import time

TUNSETIFF = 0x400454CA
TUN_WITHOUT_HEADER = 0x1001
MTU = 65000

# Outgoing packets take the device. When they come back from it, the local table delivers them.
ROUTES = f"""
ip link set lo up
ip link set delay mtu {MTU} txqueuelen 10000 up
cd /proc/sys/net/ipv4/conf
echo 1 | tee delay/route_localnet >delay/accept_local
echo 0 | tee all/rp_filter >delay/rp_filter
ip route add 127.0.0.1 dev delay src 127.0.0.1 table 100
ip rule add pref 10 iif lo lookup 100
ip rule add pref 20 lookup local
ip rule del pref 0
"""


def open_device():
    if subprocess.check_output(["ip", "link", "show", "up"]):
        sys.exit("this network namespace is in use; start the benchmark with benchmarks/run --application")
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"delay", TUN_WITHOUT_HEADER))
    subprocess.run(["sh", "-ec", ROUTES], check=True)
    return device


def ports_of_data(packet):
    if packet[0] >> 4 != 4 or packet[9] != socket.IPPROTO_TCP:
        return ()
    tcp = (packet[0] & 15) * 4
    has_data = len(packet) > tcp + (packet[tcp + 12] >> 4) * 4
    return struct.unpack_from("!HH", packet, tcp) if has_data else ()


def forward(device, delay):
    queue = collections.deque()
    counts = collections.Counter()
    while True:
        timeout = max(0, queue[0][0] - time.monotonic()) if queue else None
        ready = select.select([device, sys.stdin], [], [], timeout)[0]
        if device in ready:
            due = time.monotonic() + delay
            packet = os.read(device, MTU)
            queue.append((due, packet))
            for port in ports_of_data(packet):
                counts[port] += 1
        if sys.stdin in ready:
            line = sys.stdin.readline()
            if not line:
                return
            words = line.split()
            if words[:1] == ["delay"]:
                delay = int(words[1]) / 1e6
                print("ok changed", flush=True)
            else:
                print("ok", sum(counts[int(port)] for port in words), flush=True)
        while queue and queue[0][0] <= time.monotonic():
            os.write(device, queue.popleft()[1])


tun = open_device()
try:
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
except PermissionError:
    print("no real-time priority: busy cores will lengthen the delay", file=sys.stderr)
print("ok up", flush=True)
forward(tun, int(sys.argv[1]) / 1e6)
