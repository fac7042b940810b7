/** Programs of the last release that use `--app`, `cluster().app()` and `httpClient` find the same today. */
import { describe, expect, it } from 'vitest'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { LINUX, needs, workingPs } from '../support/prerequisites.ts'
import { ROOT } from '../support/source-files.ts'
import { liveOf, runLive, writeProject } from './support/live.ts'
import { fieldsOf, missing, programsOf, RELEASED, storedFiles } from './support/pins.ts'

/** The other fields depend on timing, as when a busy machine misses the rate. */
const isSteady = (line) => /: the file$|^scenario\.json|^record\.json: \.(app|scenario|verdict)\b/.test(line)

describe('a program without an engine', needs(LINUX && workingPs()), () => {
  it.each(liveOf(RELEASED))('finds and stores the same: $program', async (example) => {
    const project = temporaryFolder()
    writeProject(project, ROOT, programsOf(RELEASED))
    const { printed, runs } = await runLive(project, example.program)
    expect(printed).toEqual(example.printed)
    for (const name of example.runs) {
      const gone = missing(fieldsOf(storedFiles(RELEASED, name)), fieldsOf(runs[name]))
      expect(gone.filter(isSteady), name).toEqual([])
    }
  })
})
