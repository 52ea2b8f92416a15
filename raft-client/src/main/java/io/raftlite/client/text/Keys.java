package io.raftlite.client.text;

import io.raftlite.protocol.StoreTransaction;

/** The syntax of keys. */
public final class Keys {
    private Keys() {}

    /** Returns whether a key is one word without {@code =}, as text commands and a store of version 3 need it. */
    public static boolean isPlain(String text) {
        return StoreTransaction.isTextCommandKey(text);
    }

    /** Returns whether a text is one word. */
    public static boolean isWord(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isWhitespace(text.charAt(i))) {
                return false;
            }
        }
        return !text.isEmpty();
    }
}
