package io.concordcache.hibernate.differential;

import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;

/** The attributes that the generated statements rely on. */
@MappedSuperclass
abstract class Row {
    @Id
    Long id;

    int amount;
}
