# Logs two lines in a row, ten times a second. With -u, Python writes each word and the line end by itself.
import time

while True:
    time.sleep(0.1)
    number = time.monotonic_ns()
    print("first", number)
    print("second", number)
