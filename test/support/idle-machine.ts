/** A high load adds the doubt `busy-machine` to some findings. Tests that run beside others must get the same results as on an idle machine. */
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

os.loadavg = () => [0, 0, 0]
syncBuiltinESMExports()
