/** Defines deliberate bugs in membership changes. */
import { isVoter } from '../raft/configuration.ts'
import type { Bug } from './bug.ts'

export const MEMBERSHIP_BUGS: readonly Bug[] = [
  {
    number: 46,
    name: 'change-before-own-term-commit',
    story:
      'A new leader changes the membership before it has committed an entry of its term (the erratum of 2015 on ' +
      'raft-dev). An uncommitted change of an earlier leader can still win, with a disjoint majority.',
    breaks: 'dissertation 4.1 and its erratum: a leader first commits an entry of its own term',
    rules: { mayChangeMembers: (configurationIndex, commitIndex) => configurationIndex <= commitIndex },
  },
  {
    number: 47,
    name: 'two-changes-at-once',
    story:
      'A leader begins a membership change while the previous one is uncommitted (canonical/raft). The majorities ' +
      'before and after both need not overlap.',
    breaks: 'dissertation 4.1: a change begins only once the previous one is committed',
    rules: {
      mayChangeMembers: (_configurationIndex, _commitIndex, termOfCommitIndex, ownTerm) =>
        termOfCommitIndex === ownTerm,
    },
  },
  {
    number: 48,
    name: 'joint-commits-by-union',
    story:
      'A joint configuration commits with one majority of all its servers. That ' +
      'majority may be a minority of the old or of the new voters.',
    breaks: 'section 6: agreement needs separate majorities of the old and the new configuration',
    rules: {
      committers: ({ voters, outgoing = [] }) => ({ voters: [...new Set([...voters, ...outgoing])], learners: [] }),
    },
  },
  {
    number: 49,
    name: 'joint-left-early',
    story:
      'A leader appends the new configuration before the joint one is committed (kin of camunda#61854). The old ' +
      'and the new voters can then decide apart.',
    breaks: 'section 6: the new configuration follows only once the joint one is committed',
    rules: { mayLeaveJoint: () => true },
  },
  {
    number: 69,
    name: 'joint-elects-by-new-voters',
    story:
      'A candidate in a joint configuration needs only a majority of the new voters. The old voters can elect a ' +
      'rival.',
    breaks: 'section 6: an election needs separate majorities of the old and the new configuration',
    rules: { electorate: ({ voters, learners }) => ({ voters, learners }) },
  },
  {
    number: 70,
    name: 'learner-counted-as-copy',
    story:
      'A leader counts learners towards the majority that commits an entry. A majority of the voters can then ' +
      'elect a leader without that entry.',
    breaks: 'dissertation 4.2.1: a server that catches up does not count towards majorities',
    rules: { committers: (latest) => ({ ...latest, voters: [...latest.voters, ...latest.learners] }) },
  },
  {
    number: 71,
    name: 'removed-leader-counts-itself',
    story:
      'A leader that removes itself still counts its own copy. An entry is committed without a majority of the ' +
      'voters that remain.',
    breaks: 'section 6: a leader outside the new configuration does not count itself in majorities',
    rules: {
      committers: (latest, leader) =>
        isVoter(latest, leader) ? latest : { ...latest, voters: [...latest.voters, leader] },
    },
  },
  {
    number: 72,
    name: 'removed-server-never-campaigns',
    story:
      'A server stops campaigning as soon as its removal is in its log. If only it has that entry, the others ' +
      'need its vote and never get it.',
    breaks: 'dissertation 4.2.2: a server campaigns until its removal is committed',
    rules: { mayCampaign: (isVoterIn) => isVoterIn.at(-1) === true },
  },
  {
    number: 73,
    name: 'configuration-survives-truncation',
    story:
      'A node keeps a configuration whose entry was overwritten. It counts majorities among voters that the ' +
      'cluster never agreed on.',
    breaks: 'dissertation 4.1: a server falls back to the previous configuration when the entry is removed',
    rules: { keepsConfiguration: () => true },
  },
]
