"""Serial lines made of pseudo-terminals."""

import os
import pty
import select
import threading
import tty


def terminal():
    master, slave = pty.openpty()
    tty.setraw(slave)
    return master, os.ttyname(slave)


def null_modem(one, other):
    def copy():
        while True:
            for end in select.select([one, other], [], [])[0]:
                os.write(other if end == one else one, os.read(end, 4096))

    threading.Thread(target=copy, daemon=True).start()
