/**
 * Escapes text that a terminal, a CI system, an XML parser or a browser would act on. The system under test controls
 * values, logs and errors, so its text is escaped before it is shown. An escape sequence must not repaint a terminal, a
 * bidirectional override must not change how a report reads (Unicode TR36, section 2.10), and a line must not issue
 * commands to the CI job that prints it.
 */

/**
 * Matches C0 controls except tab and newline, DEL, C1 controls, bidirectional controls, invisible joiners, and the
 * noncharacters that XML 1.0 forbids.
 */
const DANGEROUS =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: finding them is the purpose
  /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff\ufffe\uffff]/g

/** Matches an unpaired UTF-16 surrogate, which cannot be encoded as UTF-8. */
const LONE_SURROGATE = /[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g

/**
 * Matches the commands that CI systems recognise in a job's output:
 * - GitHub: `::error::` or `::stop-commands::TOKEN` at the start of a line, after any blanks (actions/runner,
 *   ActionCommand.TryParseV2), and `##[error]` anywhere (TryParse).
 * - Azure: `##[error]` and `##vso[...]`.
 * - TeamCity: `##teamcity[...]`.
 * GitLab's `section_start` needs a carriage return and an escape sequence, which are escaped anyway.
 */
const COMMAND = /:(?<=^[^\S\n]*:)(?=:[a-z][^\n]*::)|#(?=#\w*\[)/gim

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}

/**
 * Writes control characters, except tab and newline, and the first character of each CI command as \uXXXX. Applied to
 * JSON text, this changes no value.
 */
export function visible(text: string): string {
  return text.replace(DANGEROUS, escaped).replace(LONE_SURROGATE, escaped).replace(COMMAND, escaped)
}
