import type Docker from 'dockerode'
import { describe, expect, it } from 'vitest'
import {
  chooseContainers,
  rolesOfContainers,
} from '../../../../../harness/runtime/docker/attached/containers-of-project.ts'

function listed(project: string, service: string, number: number, oneOff = 'False') {
  return {
    Names: [`/${project}-${service}-${number}`],
    Labels: {
      'com.docker.compose.project': project,
      'com.docker.compose.service': service,
      'com.docker.compose.container-number': String(number),
      'com.docker.compose.oneoff': oneOff,
    },
  }
}

const LISTED = [
  listed('shop', 'db', 10),
  listed('shop', 'db', 2),
  listed('shop', 'db', 1),
  listed('shop', 'db', 3, 'True'),
  listed('shop', 'web', 1),
  listed('blog', 'web', 1),
]

it('a container’s role is its compose service, or else its name without the trailing number', async () => {
  const docker = { listContainers: async () => LISTED } as unknown as Docker
  expect(await rolesOfContainers(docker, ['shop-db-10', 'blog-web-1', 'image-worker-2', 'cache'])).toEqual([
    'db',
    'web',
    'image-worker',
    'cache',
  ])
})

describe('the containers of a compose service', () => {
  it('are ordered by replica number and exclude one-off containers from `compose run`', () => {
    const containers = ['shop-db-1', 'shop-db-2', 'shop-db-10']
    expect(chooseContainers(LISTED, 'shop:db')).toEqual(containers)
    expect(chooseContainers(LISTED, 'db')).toEqual(containers)
  })

  it('are taken only from the project that was named', () => {
    expect(chooseContainers(LISTED, 'blog:web')).toEqual(['blog-web-1'])
  })

  it('are refused as ambiguous if several projects have the service', () => {
    expect(() => chooseContainers(LISTED, 'web')).toThrow(
      expect.objectContaining({ code: 'WHICH_PROJECT', hint: 'Name one of: blog:web, shop:web' }),
    )
  })

  it.each(['blog:db', 'cache', 'shop:', ''])(
    'cannot be found for %j, which is reported with the existing services',
    (wanted) => {
      expect(() => chooseContainers(LISTED, wanted)).toThrow(
        expect.objectContaining({ code: 'NO_SERVICE', hint: 'There are: blog:web, shop:db, shop:web' }),
      )
      expect(() => chooseContainers([], wanted)).toThrow(expect.objectContaining({ code: 'NO_SERVICE' }))
    },
  )
})
