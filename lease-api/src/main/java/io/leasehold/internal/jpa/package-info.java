/**
 * Checks between the flush and the commit of a JPA or JTA transaction in Spring, for fenced
 * transactions and for those of aborted tasks. Requires spring-tx, but not spring-orm, Hibernate or
 * JTA.
 */
@NullMarked
package io.leasehold.internal.jpa;

import org.jspecify.annotations.NullMarked;
