/* Writes the names of keys so that different keys look different. */

import {codeOf} from "./dom.js";

/* Characters without a shape of their own, and the two with which the page marks them. */
const SHAPELESS = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800\ufffc‹↵]/gu;

/* Only a single space within a part of a path can be seen. */
const LOOSE_SPACES = / {2,}|(?<=^|\/) | (?=\/|$)/g;

/* A character with its accents, or a Korean syllable that is spelled letter by letter. */
const CLUSTER = /.[\p{M}\u1160-\u11ff]*/gsu;

/* These alphabets share the shapes of many letters. */
const ALPHABETS = [/\p{Script=Latin}/gu, /\p{Script=Cyrillic}/gu, /\p{Script=Greek}/gu];

/* A longer name shows only its two ends. */
const MAX_LENGTH = 200;

/* Returns the whole name, with a code such as ‹20› for each character that could be missed or mistaken. */
export function fullName(key) {
  const marked = new Set();
  const mark = (text, start, pattern) => {
    for (const {index} of text.matchAll(pattern)) {
      marked.add(start + index);
    }
  };
  mark(key, 0, SHAPELESS);
  for (const {0: spaces, index} of key.matchAll(LOOSE_SPACES)) {
    mark(spaces, index, / /g);
  }
  for (const {0: cluster, index} of key.matchAll(CLUSTER)) {
    if (cluster !== cluster.normalize()) {
      mark(cluster, index, /\P{ASCII}/gu);
    }
  }
  for (const {0: word, index} of key.matchAll(/\p{L}+/gu)) {
    const letters = alphabet => word.match(alphabet)?.length ?? 0;
    const [, ...rarer] = [...ALPHABETS].sort((one, other) => letters(other) - letters(one));
    rarer.forEach(alphabet => mark(word, index, alphabet));
  }
  return key.replace(/./gsu, (character, index) => marked.has(index) ? codeOf(character) : character);
}

/* Like `fullName`, but a long name has its hash in place of its middle. */
export function briefName(key) {
  const characters = [...key];
  if (characters.length <= MAX_LENGTH) {
    return fullName(key);
  }
  // FNV-1a, over code points.
  const hash = characters.reduce((sum, character) => Math.imul(sum ^ character.codePointAt(0), 0x01000193), 0x811c9dc5) >>> 0;
  return [characters.slice(0, MAX_LENGTH / 2), characters.slice(-MAX_LENGTH / 4)]
    .map(end => fullName(end.join("")))
    .join(`‹…${hash.toString(16)}…›`);
}
