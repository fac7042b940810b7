import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { actionText } from '../../../harness/core/plan/text.ts'
import { loadPlanFile, parsePlanText } from '../../../harness/plugins/plan-file.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const YAML = '# é\n- { kill: n1, for: 3s }\n- heal: all\n'
const read = (text) => parsePlanText(text, 'x.yaml').read()

function load(name, bytes) {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, bytes)
  return loadPlanFile(path)
}
const stepText = ({ action }) => `${actionText(action)}${action.forNs ? ` for ${action.forNs / 1e9}s` : ''}`

describe('a file with a plan', () => {
  it.each([
    ['a byte order mark and CRLF', 'x.yaml', `\uFEFF${YAML.replaceAll('\n', '\r\n')}`],
    ['CR alone', 'x.yml', YAML.replaceAll('\n', '\r')],
    ['UTF-16', 'x.yaml', Buffer.from(`\uFEFF${YAML}`, 'utf16le')],
    ['big-endian UTF-16', 'x.yaml', Buffer.from(`\uFEFF${YAML}`, 'utf16le').swap16()],
    ['JSON with tabs and a comment', 'x.json', '[ // a comment\n\t{"kill": "n1", "for": "3s"},\n\t{"heal": "all"}\n]'],
  ])('is read with its lines if it has %s', (_what, name, bytes) => {
    const plan = load(name, bytes)
    expect(plan.name).toBe('x')
    expect(plan.body.map((step) => `${step.place.line} ${stepText(step)}`)).toEqual(['2 kill n1 for 3s', '3 heal all'])
  })

  it('may repeat a step with an alias, whose own line the step then has', () => {
    const { body } = read('- &a { kill: n1, for: 1s }\n- *a\n- { <<: *a, for: 2s }')
    expect(body.map((step) => `${step.place.line} ${stepText(step)}`)).toEqual([
      '1 kill n1 for 1s',
      '2 kill n1 for 1s',
      '3 kill n1 for 2s',
    ])
  })

  it('names its families before their verbs are known', () => {
    const parsed = parsePlanText('families: ./own.ts\nsteps:\n  - own: n1', 'x.yaml')
    expect(parsed.families).toEqual(['./own.ts'])
    expect(() => parsed.read()).toThrow("x.yaml:3: unknown verb or key 'own'")
    expect(parsed.read([{ type: 'own' }]).body[0].action.family).toBe('own')
  })

  const bomb = Array.from({ length: 12 }, (_, i) => `- &a${i + 1} [${Array(9).fill(`*a${i}`)}]`)
  it.each([
    ['nothing but a comment', '# later\n', 'x.yaml: the plan is empty'],
    [
      'a mistake in a nested step',
      'steps:\n  - times: 2\n    steps:\n      - kill: n1\n        for: 3',
      "x.yaml:5: 'for' needs a time",
    ],
    [
      'a wrong key above its value',
      '- kill: n1\n  wehn:\n    log: x',
      "x.yaml:2: unknown key or parameter of kill: 'wehn'",
    ],
    ['a tab', '- kill: n1\n\tfor: 3s', 'x.yaml:2: the line is indented with a tab'],
    ['a no-break space', 'time:\u00A03s\nsteps: []', 'x.yaml:1: the line has a no-break space'],
    ['a fence of Markdown', '```yaml\n- kill: n1\n```', 'x.yaml:1: the line is a fence'],
    ['two documents', '- kill: n1\n---\n- kill: n2', 'x.yaml:2: the file has several YAML documents'],
    ['a key twice', '- kill: n1\n  for: 1s\n  kill: n2', "x.yaml:3: the key 'kill' is given twice"],
    ['a missing comma', '\n- { kill: n1 for: 1s }', 'x.yaml:2: a comma is missing'],
    ['an alias without an anchor', '- wait: 1s\n- *a', 'x.yaml:2: there is no anchor'],
    ['an alias inside its own anchor', '&a [{ steps: *a }]', 'x.yaml:1: the alias on this line stands inside'],
    ['aliases that multiply', ['- &a0 [x]', ...bomb].join('\n'), 'repeat one value more than 100 times'],
    ['too many aliases', '- &a { wait: 1s }\n- *a\n'.repeat(1_001), 'x.yaml:2002: the file has more than 1000 aliases'],
    ['a million brackets', `\n${'['.repeat(1e6)}`, 'x.yaml:2: the file is nested more than 100 levels'],
  ])('is refused if it has %s', (_what, text, message) => {
    expect(() => read(text)).toThrow(
      expect.objectContaining({ code: 'PLAN_MISTAKE', message: expect.stringContaining(message) }),
    )
  })

  it('is refused if it is too large, in a Windows code page, missing or a folder', () => {
    expect(() => load('x.yaml', Buffer.from(YAML, 'latin1'))).toThrow('save the file as UTF-8')
    expect(() => load('x.yaml', ' '.repeat(2 ** 20 + 1))).toThrow('larger than 1 MiB')
    for (const path of [join(temporaryFolder(), 'none.yaml'), temporaryFolder()])
      expect(() => loadPlanFile(path)).toThrow('there is no file')
  })
})
