/** Helpers that check the text of a history, or return the error with which it was rejected. */
import { type CheckedHistory, checkHistory, MalformedHistory, modelOf } from 'porcupine-ts'

export function check(text: string, model = 'register'): CheckedHistory {
  return checkHistory(text, modelOf(model))
}

export function refusal(text: string, model = 'register'): MalformedHistory {
  try {
    check(text, model)
  } catch (error) {
    if (error instanceof MalformedHistory) return error
    throw error
  }
  throw new Error('it was read')
}
