/* Finds a node that responds, although a page can read nothing of another node. */

const TIMEOUT = 2000;

/**
 * Resolves with the first of these addresses at which a server responds; with undefined if there is none.
 * @param {string[]} urls
 * @returns {Promise<string | undefined>}
 */
export function firstResponding(urls) {
  const probes = urls.map(async url => {
    await fetch(new URL("/livez", url), {method: "HEAD", mode: "no-cors", cache: "no-store", signal: AbortSignal.timeout(TIMEOUT)});
    return url;
  });
  return Promise.any(probes).catch(() => undefined);
}
