/** Starts Chromium for the tests of the HTML reports, if it is installed. */
import { existsSync } from 'node:fs'
import type { Browser } from 'playwright-core'
import { chromium } from 'playwright-core'
import type { Prerequisite } from './prerequisites.ts'

const PATHS = ['/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome']
const found = PATHS.find((path) => existsSync(path))

export const BROWSER: Prerequisite = found === undefined ? 'Chromium is not installed' : undefined

/** Starts Chromium without its sandbox, which root cannot use. The browser opens only our own pages. */
export function launchBrowser(): Promise<Browser> {
  return chromium.launch({ ...(found === undefined ? {} : { executablePath: found }), args: ['--no-sandbox'] })
}
