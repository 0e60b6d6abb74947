package io.holdfast.spring;

import java.lang.System.Logger.Level;
import java.util.List;
import org.hibernate.Session;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The persistence contexts that Spring has bound to the calling thread. Needs spring-orm and
 * Hibernate: JPA itself does not say what a context contains.
 */
final class PersistenceContexts {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  private PersistenceContexts() {}

  /** Identifies those that have entities. Never throws. */
  static List<Object> withEntities() {
    try {
      return TransactionSynchronizationManager.getResourceMap().values().stream()
          .filter(PersistenceContexts::hasEntities)
          .toList();
    } catch (RuntimeException | LinkageError unreadable) {
      LOG.log(Level.DEBUG, "cannot inspect the persistence context", unreadable);
      return List.of();
    }
  }

  /** Not by {@code unwrap}, whose failure in another provider would roll the transaction back. */
  private static boolean hasEntities(Object resource) {
    return resource instanceof EntityManagerHolder holder
        && holder.getEntityManager().isOpen()
        && holder.getEntityManager().getDelegate() instanceof Session session
        && session.getStatistics().getEntityCount() > 0;
  }
}
