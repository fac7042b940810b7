/** Programs of a release that use `--app`, `cluster().app()` and `httpClient` find the same today. */
import { describe, expect, it } from 'vitest'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { LINUX, needs, workingPs } from '../support/prerequisites.ts'
import { ROOT } from '../support/source-files.ts'
import { liveOf, runLive, writeProject } from './support/live.ts'
import { fieldsOf, missing, programsOf, releases, storedFiles } from './support/pins.ts'

const PROGRAMS = releases().flatMap((release) => liveOf(release).map((example) => ({ ...example, release })))

/** The other fields depend on timing, as when a busy machine misses the rate. */
const isSteady = (line) => /: the file$|^scenario\.json|^record\.json: \.(app|scenario|verdict)\b/.test(line)

describe('a program without an engine', needs(LINUX && workingPs()), () => {
  it.each(PROGRAMS)('finds and stores the same: $program of $release', async (example) => {
    const project = temporaryFolder()
    writeProject(project, ROOT, programsOf(example.release))
    const { printed, runs } = await runLive(project, example.program)
    expect(printed).toEqual(example.printed)
    for (const name of example.runs) {
      const gone = missing(fieldsOf(storedFiles(example.release, name)), fieldsOf(runs[name]))
      expect(gone.filter(isSteady), name).toEqual([])
    }
  })
})
