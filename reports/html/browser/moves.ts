/** Computes the visible time range of the charts after zooming or panning. */

export type Zoom = { readonly fromNs: number; readonly toNs: number }

/** Clamps a time range so that it lies inside the run and is at least a microsecond long. */
export function held(fromNs: number, toNs: number, endNs: number): Zoom {
  const length = Math.min(endNs, Math.max(1000, toNs - fromNs))
  const from = Math.min(Math.max(0, fromNs), endNs - length)
  return { fromNs: from, toNs: from + length }
}

/** Zooms in if `factor` is below 1, and out if it is above. The time `atNs` keeps its place on the screen. */
export function zoomed({ fromNs, toNs }: Zoom, atNs: number, factor: number, endNs: number): Zoom {
  const length = Math.min(endNs, Math.max(1000, (toNs - fromNs) * factor))
  const share = toNs > fromNs ? (atNs - fromNs) / (toNs - fromNs) : 0.5
  return held(atNs - share * length, atNs + (1 - share) * length, endNs)
}

export function panned({ fromNs, toNs }: Zoom, byNs: number, endNs: number): Zoom {
  return held(fromNs + byNs, toNs + byNs, endNs)
}

/** Pans just far enough to show `atNs` with a small margin. The view is unchanged if it already does. */
export function following(view: Zoom, atNs: number, endNs: number): Zoom {
  const margin = (view.toNs - view.fromNs) / 20
  if (atNs < view.fromNs + margin) return panned(view, atNs - margin - view.fromNs, endNs)
  if (atNs > view.toNs - margin) return panned(view, atNs + margin - view.toNs, endNs)
  return view
}

/** Returns the view and the cursor time after a key press, or undefined if the key has no function in the charts. */
export function pressed(
  key: string,
  shift: boolean,
  view: Zoom,
  atNs: number,
  stepNs: number,
  endNs: number,
): { readonly view: Zoom; readonly atNs: number } | undefined {
  const step = (shift ? 10 : 1) * stepNs * (key === 'ArrowLeft' ? -1 : 1)
  const to = (place: number) => {
    const inside = Math.min(endNs, Math.max(0, place))
    return { view: following(view, inside, endNs), atNs: inside }
  }
  const by = (factor: number) => ({ view: zoomed(view, atNs, factor, endNs), atNs })
  switch (key) {
    case 'ArrowLeft':
    case 'ArrowRight':
      return to(atNs + step)
    case 'Home':
      return to(0)
    case 'End':
      return to(endNs)
    case '+':
    case '=':
    case 'ArrowUp':
      return by(0.5)
    case '-':
    case '_':
    case 'ArrowDown':
      return by(2)
    case '0':
    case 'Escape':
      return { view: { fromNs: 0, toNs: endNs }, atNs }
    default:
      return undefined
  }
}
