"""Delays the packets routed into a TUN device, for kernels without netem. Usage: delay.py DEVICE MILLISECONDS"""
import collections
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TUN_NO_PI = 0x1001

device = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", sys.argv[1].encode(), IFF_TUN_NO_PI))
delay = int(sys.argv[2]) / 1000
packets = collections.deque()
while True:
    wait = max(0, packets[0][0] - time.monotonic()) if packets else None
    if select.select([device], [], [], wait)[0]:
        packets.append((time.monotonic() + delay, os.read(device, 65536)))
    while packets and packets[0][0] <= time.monotonic():
        os.write(device, packets.popleft()[1])
