package io.raftlite.client;

/** Changes what {@link RaftClient#scan(String, String, int, ScanOption...)} lists. */
public enum ScanOption {
    /**
     * One level: the keys with a further slash after the prefix are one {@linkplain KeyPage.Item#isFolder folder}. The time grows with
     * the result, not with the keys in its folders.
     */
    CHILDREN,
    /** Keys alone: every value is empty. */
    KEYS
}
