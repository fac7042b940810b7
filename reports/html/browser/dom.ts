/**
 * Types for the few browser APIs that the page's script uses. TypeScript's DOM library would declare its many globals
 * (name, event, status) for all other code too, although that code runs in Node.
 */

export type CanvasContext = {
  fillStyle: string
  strokeStyle: string
  lineWidth: number
  lineJoin: 'round'
  font: string
  textAlign: 'left' | 'right' | 'center'
  globalAlpha: number
  setTransform(a: number, b: number, c: number, d: number, e: number, f: number): void
  clearRect(x: number, y: number, width: number, height: number): void
  fillRect(x: number, y: number, width: number, height: number): void
  strokeRect(x: number, y: number, width: number, height: number): void
  arc(x: number, y: number, radius: number, from: number, to: number): void
  beginPath(): void
  moveTo(x: number, y: number): void
  lineTo(x: number, y: number): void
  rect(x: number, y: number, width: number, height: number): void
  stroke(): void
  fill(): void
  clip(): void
  save(): void
  restore(): void
  setLineDash(lengths: number[]): void
  fillText(text: string, x: number, y: number): void
  strokeText(text: string, x: number, y: number): void
  measureText(text: string): { readonly width: number }
  drawImage(image: Canvas, x: number, y: number, width: number, height: number): void
  createImageData(width: number, height: number): ImagePixels
  putImageData(pixels: ImagePixels, x: number, y: number): void
}

export type ImagePixels = {
  readonly data: { readonly buffer: ArrayBuffer }
  readonly width: number
  readonly height: number
}

export type Gesture = {
  readonly key: string
  readonly shiftKey: boolean
  readonly ctrlKey: boolean
  readonly metaKey: boolean
  readonly altKey: boolean
  readonly clientX: number
  readonly clientY: number
  readonly deltaX: number
  readonly deltaY: number
  readonly button: number
  readonly pointerId: number
  readonly pointerType: string
  preventDefault(): void
}

export type Part = {
  readonly id: string
  textContent: string
  scrollTop: number
  value: string
  hidden: boolean
  checked: boolean
  readonly dataset: { readonly [name: string]: string }
  readonly style: { transform: string; width: string; height: string; cursor: string }
  readonly classList: { add(name: string): void }
  readonly clientWidth: number
  readonly clientHeight: number
  readonly offsetTop: number
  getBoundingClientRect(): { readonly left: number; readonly top: number }
  closest(selector: string): Part | null
  getAttribute(name: string): string | null
  setAttribute(name: string, value: string): void
  removeAttribute(name: string): void
  append(child: Part): void
  replaceChildren(...children: readonly Part[]): void
  scrollIntoView(): void
  setPointerCapture(pointer: number): void
  focus(options?: { readonly preventScroll: boolean }): void
  addEventListener(type: string, listener: (gesture: Gesture) => void, options?: { readonly passive: boolean }): void
}

export type Canvas = Part & { width: number; height: number; getContext(kind: '2d'): CanvasContext }

export type Page = {
  readonly documentElement: Part
  activeElement: unknown
  getElementById(id: string): Part | null
  querySelectorAll(selector: string): Iterable<Part>
  createElement(name: 'canvas'): Canvas
  createElement(name: 'hr' | 'option' | 'p' | 'span'): Part
}

export type Browser = {
  readonly location: { readonly hash: string; readonly href: string }
  readonly history: { replaceState(state: null, title: string, address: string): void }
  readonly devicePixelRatio: number
  readonly navigator: { readonly clipboard?: { writeText(text: string): Promise<void> } }
  readonly setTimeout: (act: () => void, ms: number) => number
  clearTimeout(timer: number | undefined): void
  scrollTo(x: number, y: number): void
  requestAnimationFrame(draw: () => void): number
  getComputedStyle(part: Part): { getPropertyValue(name: string): string }
  matchMedia(query: string): { addEventListener(type: 'change', listener: () => void): void }
  addEventListener(type: string, listener: () => void): void
}
