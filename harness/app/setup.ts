/** Says what the user's set-up cannot show, so that no verdict rests on it. */
import type { IgnoredSetting } from '../contracts/service-support.ts'
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { listed } from '../core/listed.ts'
import type { ServiceTest } from './service-test.ts'

const DECLARE = 'Let the service declare its queues with these arguments'
const ONE_A_LINE = "Let --results print one line for each result, for example through jq -c '.[]'"

export function setupDoubts(service: ServiceTest): readonly Doubt[] {
  const { printed } = service.inputs
  const risky = ignoredIn(service, 'drops')
  const results = printed.vanished === 1 ? '1 result was' : `${printed.vanished} results were`
  return [
    printed.vanished > 0 &&
      because(
        'unfit-setup',
        `${results} shown by --results, and then vanished`,
        'Let the command print all rows, and check that the service does not empty its database when it starts',
      ),
    printed.isBlurred &&
      service.forbidsDuplicates &&
      because(
        'unfit-setup',
        'duplicates cannot be counted, because --results names several inputs on one line',
        ONE_A_LINE,
      ),
    risky !== undefined &&
      because('unfit-setup', `ordeal did not apply ${risky}, with which a queue can drop messages`, DECLARE),
  ].filter((doubt) => doubt !== false)
}

/** Returns those of the inputs that a queue has dropped, and that a setting which was not applied could have kept. */
export function couldHaveBeenKept(service: ServiceTest, gone: readonly number[]): number[] {
  if (ignoredIn(service, 'keeps') === undefined) return []
  const limit = service.broker.deliveryLimit?.() ?? Infinity
  return gone.filter((id) => {
    const events = service.app.trails.of(id).map(({ what }) => what)
    const last = events.findLast((what) => what === 'acknowledged' || what === 'rejected' || what === 'requeued')
    return last === undefined ? events.filter((what) => what === 'delivered').length >= limit : last !== 'acknowledged'
  })
}

export function whyUnproven(service: ServiceTest): string {
  return `the service has rejected or returned inputs, and ordeal did not apply ${ignoredIn(service, 'keeps')}, which could have kept them`
}

export function setupWarnings(service: ServiceTest): readonly string[] {
  const ignored = ignoredIn(service)
  return ignored === undefined
    ? []
    : [`With --app, ordeal applies no settings to queues, so it left out ${ignored}. ${DECLARE}.`]
}

export function notShownBySetup({ broker, inputs, forbidsDuplicates }: ServiceTest): readonly string[] {
  return [
    inputs.printed.isBlurred &&
      !forbidsDuplicates &&
      `Duplicates were not counted, because one line names several inputs. ${ONE_A_LINE}.`,
    inputs.asksForReplies &&
      'The inputs have reply-to, but ordeal did not read the replies. An input that was answered with an error counts as lost.',
    ...(broker.notChecked?.() ?? []),
  ].filter((sentence) => sentence !== false)
}

function ignoredIn({ ignoredSettings }: ServiceTest, effect?: IgnoredSetting['effect']): string | undefined {
  const chosen = ignoredSettings.filter((each) => effect === undefined || each.effect === effect)
  return chosen.length === 0 ? undefined : listed(chosen.map(({ text }) => text))
}
