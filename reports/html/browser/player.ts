/** Adds Play, Back and Next to the steps of an attempt. The page gets the source text of this function, so it may use nothing else. */
import type { Browser, Page, Part } from './dom.ts'

export type PlayerBrowser = Pick<Browser, 'location' | 'history' | 'addEventListener' | 'setTimeout' | 'clearTimeout'>

export function startPlayer(page: Page, browser: PlayerBrowser, player: Part): void {
  const all = (selector: string) => [...page.querySelectorAll(`#${player.id} ${selector}`)]
  const steps = all('.step input')
  const [play, back, next, status] = all('[data-control]') as [Part, Part, Part, Part]
  const current = () => steps.findIndex(({ checked }) => checked)
  const caption = () => all('figcaption')[current()]?.textContent ?? ''
  let timer: number | undefined
  let isTouched = false
  const show = (index: number, isPlaying = false) => {
    const step = steps[index]
    if (step !== undefined) step.checked = true
    const isLast = current() === steps.length - 1
    browser.clearTimeout(timer)
    // A frame stays for as long as its movements take, and its caption takes to read.
    timer =
      isPlaying && !isLast ? browser.setTimeout(() => move(index + 1, true), 2500 + 22 * caption().length) : undefined
    play.textContent = timer === undefined ? 'Play' : 'Pause'
    play.setAttribute('data-control', play.textContent)
    back.setAttribute('aria-disabled', String(current() === 0))
    next.setAttribute('aria-disabled', String(isLast))
  }
  const move = (index: number, isPlaying = false) => {
    isTouched = true
    player.classList.add('moves')
    show(index, isPlaying)
    status.textContent = caption()
    browser.history.replaceState(null, '', `#${player.id}.${current() + 1}`)
  }
  const follow = () => {
    const [id, number] = browser.location.hash.slice(1).split('.')
    if (id !== player.id) return
    show(Number(number) - 1)
    player.closest('details')?.setAttribute('open', '')
    player.scrollIntoView()
  }
  // The page opens on the frame that matters most, so the first Play starts from the beginning.
  play.addEventListener('click', () => {
    const isOver = !isTouched || current() === steps.length - 1
    move(isOver ? 0 : current(), timer === undefined)
  })
  back.addEventListener('click', () => move(current() - 1))
  next.addEventListener('click', () => move(current() + 1))
  for (const step of steps) step.addEventListener('change', () => move(current()))
  for (const button of [play, back, next]) {
    button.hidden = false
    button.addEventListener('keydown', ({ key, altKey, metaKey }) => {
      if (!altKey && !metaKey && /^Arrow(Left|Right)$/.test(key)) move(current() + (key === 'ArrowLeft' ? -1 : 1))
    })
  }
  browser.addEventListener('hashchange', follow)
  show(current())
  follow()
}
