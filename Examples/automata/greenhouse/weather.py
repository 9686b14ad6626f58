"""Prints a year of made-up readings in a greenhouse as CSV: the air every 30 minutes, the soil every 6 hours."""

import datetime
import math
import random

random.seed(2027)
start = datetime.datetime.fromisoformat("2027-01-01T00:00:00+01:00")
front = 0.0
print("time,temp,soil")
for step in range(365 * 48):
    day = step / 48
    front = 0.99 * front + random.gauss(0, 0.4)
    season = -math.cos(2 * math.pi * (day - 15) / 365)
    temp = 16 + 8 * season - (5 + 2 * season) * math.cos(2 * math.pi * (day - 2 / 24)) + front
    soil = f"{42 - 12 * season + random.gauss(0, 6):.0f}" if step % 12 == 0 else ""
    time = start + datetime.timedelta(days=day)
    print(f"{time.isoformat()},{temp:.1f},{soil}")
