package io.raftlite.common;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Response;

/**
 * Sets whether OkHttp sends a request again after a failure. Either way, it connects to each address of a host until one accepts.
 *
 * <p>OkHttp 4 has one switch for both. Without retries, it may never reach a node that listens on only one of the addresses of
 * its name. So there the switch stays on, and every failure after connecting is wrapped in one that OkHttp does not retry.
 */
public final class HttpRetries {
    private static final class FinalFailure extends ProtocolException {
        private final IOException failure;

        private FinalFailure(IOException failure) {
            this.failure = failure;
        }
    }

    private static final class Wrapper implements Interceptor {
        @Override
        public Response intercept(Chain chain) throws IOException {
            try {
                Response response = chain.proceed(chain.request());
                // OkHttp also retries after this status, unless it is asked to wait.
                return response.code() == HttpURLConnection.HTTP_CLIENT_TIMEOUT
                        ? response.newBuilder().header("Retry-After", "1").build()
                        : response;
            } catch (IOException failure) {
                throw new FinalFailure(failure);
            }
        }
    }

    private HttpRetries() {}

    /** Turns retries off. Application interceptors that handle failures must be added before. */
    public static OkHttpClient.Builder off(OkHttpClient.Builder client) {
        if (Libraries.HAS_FAST_FALLBACK) {
            return client.retryOnConnectionFailure(false);
        }
        client.networkInterceptors().add(0, new Wrapper());
        return client.retryOnConnectionFailure(true).addInterceptor(HttpRetries::unwrap);
    }

    private static Response unwrap(Interceptor.Chain chain) throws IOException {
        try {
            return chain.proceed(chain.request());
        } catch (FinalFailure wrapped) {
            throw wrapped.failure;
        }
    }

    /** Turns retries on again, for requests that may be repeated. */
    public static OkHttpClient.Builder on(OkHttpClient.Builder client) {
        client.networkInterceptors().removeIf(Wrapper.class::isInstance);
        return client.retryOnConnectionFailure(true);
    }
}
