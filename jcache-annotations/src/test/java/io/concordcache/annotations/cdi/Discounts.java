package io.concordcache.annotations.cdi;

import jakarta.enterprise.context.ApplicationScoped;
import java.io.Serializable;
import java.util.Arrays;
import java.util.Date;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheResult;

/** A bean whose parameters have their own {@code equals}. Its methods return the number of calls. */
@ApplicationScoped
@CacheDefaults(cacheName = "discounts")
public class Discounts {
    public static class Customer implements Serializable {
        private static final long serialVersionUID = 1;

        final int id;
        final String name;

        Customer(int id, String name) {
            this.id = id;
            this.name = name;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Customer that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    public record Coupon(int id, String label) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Coupon that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    public record Digest(byte[] bytes) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Digest that && Arrays.equals(bytes, that.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }
    }

    private int calls;

    @CacheResult
    public int of(Customer customer) {
        return ++calls;
    }

    @CacheResult
    public int on(Date day) {
        return ++calls;
    }

    @CacheResult
    public int with(Coupon coupon) {
        return ++calls;
    }

    @CacheRemove
    public void remove(Object key) {}
}
