/** Shows the progress of a pull or a build, which may take minutes and be silent for most of them. */

/** The callbacks that receive the progress of image pulls and builds. */
export type ImageObserver = {
  readonly signal?: AbortSignal
  /** This callback receives one line for each image that is pulled or built. */
  readonly onMessage?: (line: string) => void
  /** This callback receives each new line that a pull or a build prints. */
  readonly onImageOutput?: (line: string) => void
  readonly onStep?: (text: string) => void
  readonly onProgress?: (text: () => string) => void
}

const TICK_MS = 1_000

/** Runs `work`, and shows its latest output line with the elapsed time. The display updates at each line and once a second. */
export async function showing<Result>(
  what: string,
  { onProgress, onImageOutput }: ImageObserver,
  work: (onLine: (line: string) => void) => Promise<Result>,
): Promise<Result> {
  const startMs = performance.now()
  let newest = ''
  const show = () => onProgress?.(() => `${what}, ${Math.round((performance.now() - startMs) / 1000)} s: ${newest}`)
  const ticks = setInterval(show, TICK_MS)
  try {
    return await work((line) => {
      if (line !== newest) onImageOutput?.(`${what}: ${line}`)
      newest = line
      show()
    })
  } finally {
    clearInterval(ticks)
  }
}
