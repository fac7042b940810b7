/** Declares the options and help of the commands list, init, new, images, doctor and clean. */
import { type Command, Option } from 'commander'
import type { Ended } from './ended.ts'
import { addDoctorOptions, addImageOptions } from './machine-options.ts'

export function addList(program: Command, ended: Ended): void {
  program
    .command('list')
    .summary('list systems, workloads, faults, checkers and so on')
    .description('Lists what ordeal has. With NAME, shows one in detail: settings, promises, outcomes.')
    .argument('<kind>', 'systems, workloads, scenarios, nemeses, plans, verbs, checkers or models')
    .argument('[name]')
    .option('--all', 'everything, such as the sources of a system’s promises')
    .action(async (kind, name, options) =>
      ended(await (await import('../commands/list.ts')).listAll(kind, name, options)),
    )
}

export function addNew(program: Command, ended: Ended): void {
  program
    .command('init')
    .summary('write a suite, a plan and a CI file for pull requests')
    .description(
      'Writes suite.yaml, plan.yaml and a CI file that runs them for pull requests. It overwrites nothing, and prints the next command.',
    )
    .option(
      '--system <name>',
      'system to test: a name or the file of your own; by default one from the compose file or package.json, or else the simulator',
    )
    .addOption(
      new Option('--ci <service>', 'by default the one that the repository uses, or else github').choices([
        'github',
        'gitlab',
      ]),
    )
    .addOption(
      new Option('--test <system>', 'write only a test of your own code against this system')
        .choices(['kafka', 'rabbitmq', 'etcd'])
        .conflicts(['system', 'ci']),
    )
    .action(async (options) => ended(await (await import('../commands/init.ts')).init(options)))
  program
    .command('new')
    .summary('write a working example of a plan or a plugin to start from')
    .description('Writes a working and commented example, and its test. A plan is NAME.yaml, and a plugin is NAME.ts.')
    .argument('<kind>', 'plan, system, workload, checker, model, nemesis (a fault family) or scenario (a directed one)')
    .argument('<name>', 'NAME.ts writes a plan in TypeScript')
    .action(async (kind, name) => ended((await import('../commands/new.ts')).makeNew(kind, name)))
}

export function addImages(program: Command, ended: Ended): void {
  const images = program
    .command('images')
    .summary('build and list container images')
    .description('Builds and lists container images.')
  const build = images
    .command('build')
    .description('Pulls or builds the images that the container engine lacks, as a run would.')
    .argument('[names...]', 'such as etcd or etcd:3.5.16 (default: the default version of every system)')
    .option('--fresh', 'also rebuild images that are there, with the newest packages, and list what changed')
    .action(async (names, options) => ended(await (await import('../commands/images.ts')).buildImages(names, options)))
  addImageOptions(build)
  images
    .command('list')
    .description('Lists the images, and whether the container engine has them.')
    .action(async () => ended(await (await import('../commands/images.ts')).listImages()))
}

export function addMachine(program: Command, ended: Ended): void {
  const doctor = program
    .command('doctor')
    .summary('check the prerequisites on this machine')
    .description('Checks what this machine has and lacks, and which features need it.')
    .action(async () => ended(await (await import('../commands/doctor.ts')).doctor()))
  addDoctorOptions(doctor)
  program
    .command('clean')
    .summary('remove what killed runs left')
    .description('Removes containers, networks, volumes and temporary folders that killed runs of this machine left.')
    .argument('[runs...]', 'remove only these, even if in use: the name or folder of a run, or the name of a container')
    .option('--older-than <time>', 'remove killed runs of any host that started longer ago than this, such as 2h')
    .addOption(new Option('--all', 'remove every run of any host, even if in use'))
    .option('--images', 'also remove images and build stages of ordeal that no container uses')
    .action(async (runs, options) => ended(await (await import('../commands/clean.ts')).clean(runs, options)))
}
