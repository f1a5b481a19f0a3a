package io.concordcache.faults.transactions;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Version;
import java.io.Serializable;

/** The cached entity. Each write sets an amount that the row never had before. */
@Entity
public class Price implements Serializable {
    private static final long serialVersionUID = 1;

    @Id
    private int id;

    @Version
    private int version;

    private int amount;

    public int getId() {
        return id;
    }

    int version() {
        return version;
    }

    int amount() {
        return amount;
    }

    void setAmount(int amount) {
        this.amount = amount;
    }

    void copyFrom(Price other) {
        version = other.version;
        amount = other.amount;
    }
}
