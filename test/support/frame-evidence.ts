/** Reads the frames back from the text of an attempt's page, and compares them with the evidence. It shares no code with the page. */
const WORDS = { leads: 'leader' }
const HOLDINGS = {
  found: '★ has the write found in its files',
  holds: '★ has the write deduced',
  'not found': 'lacks it not found in its files',
  lacks: 'lacks it deduced',
  dropped: '★ had the write reads do not show it',
}
const ARRIVED = ['passed', 'delayed', 'released', 'cut']

const all = (text, pattern) => [...text.matchAll(pattern)].map(([, ...groups]) => groups)
const textOf = (markup) =>
  markup
    .replaceAll(/<span class="unseen">.*?<\/span>|<.*?>/g, '')
    .replaceAll('&#39;', "'")
    .replaceAll('&quot;', '"')

export function figuresOf(page: string): string[] {
  return all(page, /<figure class="(?:proved|unproved|violated)">(.*?)<\/figure>/gs).flat()
}

/** Returns a sentence for everything that a frame draws without evidence, and for each stored entry, state or answer that it leaves out. */
export function unsupported(page: string, { record, history, raft }): string[] {
  const figures = figuresOf(page)
  const { steps } = record.sequence
  if (figures.length !== steps.length) return [`The page has ${figures.length} frames for ${steps.length} steps.`]
  const evidence = { record, ops: [...history.ops()], raft }
  return figures.flatMap((figure, i) =>
    [nodes, logs, messages, requests, links]
      .flatMap((compare) => [...compare(figure, steps[i], evidence)])
      .map((problem) => `Step ${i + 1}: ${problem}`),
  )
}

function* nodes(figure, step, { record, ops }) {
  const drawn = all(figure, /<g class="(member.*?)" data-node="(.*?)">(.*?)(?=<g class="member|<\/svg>)/gs)
  if (String(drawn.map(([, node]) => node)) !== String(step.logs.map(({ node }) => node))) yield 'other nodes are drawn'
  const { T, i } = record.story.numbers
  const isProved = record.sequence.steps.every(({ status }) => status === 'proved')
  for (const [, node, body] of drawn) {
    const { state, entries = [], write } = step.logs.find((log) => log.node === node)
    const [role] = all(body, /badge-of-role-name.*?>(.*?)</g).flat()
    const isOptional = !isProved && role === undefined && ['leads', 'candidate'].includes(state)
    if (role !== (WORDS[state] ?? state) && !isOptional) yield `${node} is drawn as ${role}`
    const isKilled = ops.some(({ f, value }) => ['kill', 'power'].includes(f) && value.nodes.includes(node))
    if (role === 'crashed' && !isKilled) yield `${node} never crashed`
    const holds = ['found', 'holds'].includes(write) || entries.some(({ term, index }) => term === T && index === i)
    if (body.includes('★') !== holds) yield `the star of ${node} is wrong`
  }
}

function* logs(figure, step, { record, raft }) {
  const { indexes } = record.sequence
  const rows = all(figure, /<tr class=".*?" data-node="(.*?)">(.*?)<\/tr>/g)
  if (indexes.length > 0 && rows.length !== step.logs.length) yield 'a log is missing'
  for (const [node, row] of rows) {
    const { entries, overwritten, commit, write } = step.logs.find((log) => log.node === node)
    const cells = all(row, /<td>(.*?)<\/td>/g)
      .flat()
      .map(textOf)
    if (indexes.length === 0) {
      if (cells.some((cell) => cell !== (HOLDINGS[write] ?? 'not known'))) yield `${node} is said to have “${cells}”`
      continue
    }
    for (const [column, index] of indexes.entries()) {
      const entry = entries?.find((each) => each.index === index)
      const stored = entry ? `${entry.what} term ${entry.term}${index <= commit ? ' ✓' : ''}` : ''
      if (cells[column] !== (entries ? stored : 'not known')) yield `${node} has “${cells[column]}” at index ${index}`
      const events = raft?.members.find((member) => member.node === node).events
      if (
        entry &&
        events &&
        !events.some((each) => each.type === 'entry' && each.index === index && each.term === entry.term)
      )
        yield `the files of ${node} never had that entry at index ${index}`
    }
    const removed = (cells[indexes.length] ?? '').replace(/, \+\d+$/, '')
    const gone = overwritten.filter(
      ({ term, index }) => !entries?.some((each) => each.term === term && each.index === index),
    )
    if (gone.length === 0 ? removed !== '' : !gone.some(({ what, term }) => removed === `${what} term ${term}`))
      yield `${node} is said to have removed “${removed}”`
  }
}

/** Returns the node that is nearest to a point of the drawing. */
function nodeAt(figure, x, y) {
  const circles = all(
    figure,
    /data-node="([^"]*)">(?:<circle class="witness[^>]*>)?<circle class="body" cx="(.*?)" cy="(.*?)"/g,
  )
  const distance = ([, cx, cy]) => Math.hypot(cx - x, cy - y)
  return circles.toSorted((a, b) => distance(a) - distance(b))[0][0]
}

function* messages(figure, step, { record }) {
  const { T, i } = record.story.numbers
  const arrows = /class="flight is-(\w+)[^"]*" data-message="(\d+)"><path[^>]* d="M(\S+) (\S+)Q\S+ \S+ (\S+) (\S+)"/g
  for (const [kind, n, x, y, endX, endY] of all(figure, arrows)) {
    const { message, fate, delivered = message?.entries } = record.messages.find((each) => each.n === Number(n)) ?? {}
    const came = ARRIVED.includes(fate)
    const hasSubject = (entries) => entries.some(({ term, index }) => term === T && index === i)
    const shown = step.logs.find(({ node }) => node === message?.to)?.entries ?? []
    const fits = {
      entry: () =>
        came && shown.some(({ term, index }) => delivered.some((each) => each.term === term && each.index === index)),
      blocked: () => hasSubject(message.entries) && !(came && hasSubject(delivered)) && !hasSubject(shown),
      vote: () => came && message.type.endsWith('vote-reply') && !message.reject,
      refusal: () => came && message.type.endsWith('vote-reply') && message.reject,
    }
    if (message === undefined || !fits[kind]()) yield `message ${n} is no ${kind}`
    else if (nodeAt(figure, x, y) !== message.from || (kind !== 'blocked' && nodeAt(figure, endX, endY) !== message.to))
      yield `message ${n} joins other nodes`
  }
}

function* requests(figure, step, { record, ops }) {
  const endOf = (op) => ops.find(({ index, process }) => index > op.index && process === op.process)
  const arrows = /class="flight request is-(\w+)[^"]*" data-op="(\d+)"[^>]*><path[^>]* d="M[^Q]*Q\S+ \S+ (\S+) (\S+)"/g
  for (const [outcome, index, x, y] of all(figure, arrows)) {
    const [op, node] = [ops[index], nodeAt(figure, x, y)]
    const alike = Object.values(record.story.operations).map((each) => ops[each])
    const asked = [op, ...alike].filter((each) => each.node === node && each.f === op.f && each.index >= op.index)
    if (!asked.some((each) => outcome === 'sent' || (endOf(each)?.type ?? 'info') === outcome))
      yield `no ${op.f} at ${node} ended ${outcome}`
    if (op.index !== record.story.operations.write && !step.answers.some((answer) => answer.op === op.index))
      yield `operation ${index} is not of this step`
  }
  const text = textOf(figure.split('class="answers"')[1]).toLowerCase()
  for (const { sentence } of step.answers) if (!text.includes(sentence.toLowerCase())) yield `“${sentence}” is missing`
}

function* links(figure, step, { ops }) {
  const phases = (phase) =>
    ops.filter(({ f, value }) => f === 'partition' && value.phase === phase).map(({ value }) => value)
  const grudges = phases('applied').filter(({ fault }) => phases('verified').some((each) => each.fault === fault))
  const drawn = all(
    figure.split('</svg>')[0],
    /class="link-([\w-]+)"[^>]*><path class="wire" d="M(\S+) (\S+)Q\S+ \S+ (\S+) (\S+)"/g,
  )
  for (const [kind, x, y, endX, endY] of drawn) {
    const [from, to] = [nodeAt(figure, x, y), nodeAt(figure, endX, endY)]
    const isOpen = step.links?.some((group) => group.includes(from) && group.includes(to)) === true
    const wasCut = grudges.some(({ detail }) => detail[to]?.includes(from))
    if (kind === 'open' ? !isOpen : isOpen || !wasCut) yield `the link from ${from} to ${to} was not ${kind}`
  }
  const running = step.logs.filter(({ state }) => state !== 'crashed').length
  if (step.links && drawn.length !== (running * (running - 1)) / 2) yield 'a link is missing'
}
