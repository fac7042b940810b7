import { defineConfig, type ViteUserConfig } from 'vitest/config'
import {
  BUILT_IMAGES,
  CONTAINER_TESTS,
  FROM_SOURCE,
  HOUSE_TESTS,
  MAX_WORKERS,
  NO_IMAGES,
} from './test/support/vitest-settings.ts'

const config: ViteUserConfig = defineConfig({
  test: {
    reporters: ['default', './test/support/plain-line-reporter.ts'],
    projects: [
      {
        ...FROM_SOURCE,
        test: { name: 'house', include: [HOUSE_TESTS], env: NO_IMAGES, testTimeout: 60_000, maxWorkers: MAX_WORKERS },
      },
      './vitest.unit.config.ts',
      {
        ...FROM_SOURCE,
        test: {
          name: 'containers',
          include: [CONTAINER_TESTS],
          env: BUILT_IMAGES,
          testTimeout: 300_000,
          hookTimeout: 300_000,
          // These tests mostly wait, but a third cluster would starve the other two on two cores. They start after the unit
          // tests have ended, because those keep the cores busy.
          maxWorkers: 2,
          sequence: { groupOrder: 1 },
        },
      },
    ],
  },
})
export default config
