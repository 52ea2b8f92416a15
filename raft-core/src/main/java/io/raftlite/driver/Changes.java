package io.raftlite.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Passes the latest value of something to the listeners of a program. Thread-safe. */
final class Changes<T> {
    /** One call runs at a time, and then gets the latest value, so a listener that blocks makes nothing pile up. */
    private final class Subscription {
        private final Consumer<T> listener;
        private long notifiedChange = -1;
        private boolean isScheduled;

        Subscription(Consumer<T> listener) {
            this.listener = listener;
        }

        void scheduleIfDue() {
            synchronized (Changes.this) {
                if (isScheduled || notifiedChange == changes) {
                    return;
                }
                isScheduled = true;
            }
            callbacks.execute(this::run);
        }

        private void run() {
            T now;
            synchronized (Changes.this) {
                now = latest;
                notifiedChange = changes;
            }
            try {
                listener.accept(now);
            } finally {
                synchronized (Changes.this) {
                    isScheduled = false;
                }
                scheduleIfDue();
            }
        }
    }

    private final Executor callbacks;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private T latest;
    private long changes;

    Changes(Executor callbacks, T latest) {
        this.callbacks = callbacks;
        this.latest = latest;
    }

    void set(T now) {
        List<Subscription> all;
        synchronized (this) {
            latest = now;
            changes++;
            all = List.copyOf(subscriptions);
        }
        all.forEach(Subscription::scheduleIfDue);
    }

    void subscribe(Consumer<T> listener) {
        Subscription subscription = new Subscription(listener);
        synchronized (this) {
            subscriptions.add(subscription);
        }
        subscription.scheduleIfDue();
    }
}
