/**
 * Declares the options that describe the machine rather than a test. Each only sets its environment variable, so it is
 * no part of a scenario or a replay command, and the variable does the same for `run()` and vitest.
 */
import { type Command, Option } from 'commander'
import { GET_IMAGES, imagePolicy, REGISTRY_MIRROR } from '../../runtime/docker/images/image-policy.ts'
import { ADDRESS_RANGE, addressRange, DEFAULT_RANGE } from '../../runtime/docker/subnets.ts'
import { readyLimitMs } from '../../runtime/readiness.ts'

type MachineOption = { readonly flags: string; readonly variable: string; readonly help: string }

const IMAGE_OPTIONS: readonly MachineOption[] = [
  {
    flags: '--get-images <how>',
    variable: GET_IMAGES,
    help: "auto: pull the vendor's image, else build one; or pull, build, never (default: auto)",
  },
  { flags: '--registry-mirror <host>', variable: REGISTRY_MIRROR, help: 'pull through this HOST[:PORT][/PATH]' },
]

const READY_LIMIT: MachineOption = {
  flags: '--ready-limit <time>',
  variable: 'ORDEAL_READY_LIMIT',
  help: 'longest wait for nodes that start or recover and show progress (default: 10m)',
}

const RANGE: MachineOption = {
  flags: '--address-range <cidr>',
  variable: ADDRESS_RANGE,
  help: `addresses for the networks of clusters (default: ${DEFAULT_RANGE})`,
}

/** Adds the options of a command that starts clusters. */
export function addMachineOptions(command: Command): void {
  add(command.optionsGroup('This machine:'), [...IMAGE_OPTIONS, READY_LIMIT, RANGE])
}

export function addImageOptions(command: Command): void {
  add(command, IMAGE_OPTIONS)
}

export function addDoctorOptions(command: Command): void {
  add(command, [RANGE])
}

function add(command: Command, options: readonly MachineOption[]): void {
  const declared = options.map(({ flags, variable, help }) => ({
    variable,
    option: new Option(flags, `${help}; also ${variable}`),
  }))
  for (const { option } of declared) command.addOption(option)
  command.hook('preAction', () => {
    const values = command.opts<{ [name: string]: string }>()
    const given = declared.filter(({ option }) => option.attributeName() in values)
    for (const { option, variable } of given) {
      process.env[variable] = values[option.attributeName()]
      delete values[option.attributeName()]
    }
    if (given.length === 0) return
    // A wrong value is refused at once, even if this command will not need it.
    imagePolicy()
    readyLimitMs()
    addressRange()
  })
}
