/**
 * Builds the page's script by joining the source text of this folder's functions, and of the few others that they need,
 * in one scope. The script is therefore typed and tested like all other code, and needs no build step. Every change
 * inside these functions, even to a comment, changes the bytes of the page.
 */
import { count, duration, threeDigits } from '../../format.ts'
import { niceAtLeast, scaleTop, ticks } from '../axis.ts'
import { constantMarkup } from '../markup.ts'
import * as address from './address.ts'
import * as choosing from './choosing.ts'
import * as commands from './commands.ts'
import * as decode from './decode.ts'
import * as draw from './draw.ts'
import * as frame from './frame.ts'
import * as inspector from './inspector.ts'
import * as latency from './latency.ts'
import * as layout from './layout.ts'
import * as moves from './moves.ts'
import * as navigation from './navigation.ts'
import * as operations from './operations.ts'
import * as panels from './panels.ts'
import * as pointing from './pointing.ts'
import * as processLanes from './process-lanes.ts'
import * as reading from './reading.ts'
import * as start from './start.ts'

const FUNCTIONS = [
  { count, duration, threeDigits, niceAtLeast, scaleTop, ticks },
  ...[address, choosing, commands, decode, draw, frame, inspector, latency, layout, moves],
  ...[navigation, operations, panels, pointing, processLanes, reading, start],
].flatMap((file) => Object.entries<(...parts: never[]) => unknown>(file))

const SOURCES = FUNCTIONS.map(([, code]) => String(code)).join('\n')
/** The build renames a function if another file uses the same name, so each function is passed under the name of its export. */
const NAMES = FUNCTIONS.map(([exported, { name }]) => `${exported}: ${name}`).join(', ')

/**
 * This text goes into a script element unescaped. That is safe because none of the functions contains a closing script
 * tag.
 */
export const SCRIPT = constantMarkup(
  `'use strict';\n(() => {\n${SOURCES}\n${start.start.name}(document, window, { ${NAMES} })\n})()\n`,
)
